using Walrus.Client.Text;
using Walrus.Dashboard.Watching;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;

namespace Walrus.Dashboard.Views;

/// <summary>Describes governed parameters and changes to them.</summary>
internal static class Rules
{
    /// <summary>Returns the names and values of the parameters that are in effect.</summary>
    public static IEnumerable<(string Name, string Value)> Of(LedgerFacts ledger)
    {
        ArgumentNullException.ThrowIfNull(ledger);
        return from parameter in ledger.Parameters
               where parameter.Bounds.Parameter != GovernedParameter.ChallengeLanes
               where ledger.Fees.IsCharged || !IsOfFees(parameter.Bounds.Parameter)
               let governed = parameter.Bounds.Parameter
               select (GovernanceText.NameOf(governed), GovernanceText.ValueOf(governed, parameter.Value));
    }

    /// <summary>Describes a proposed change.</summary>
    public static string Describe(GovernedChange change) => GovernanceText.Describe(change);

    private static bool IsOfFees(GovernedParameter parameter) =>
        parameter is >= GovernedParameter.FeeFloorPrice and <= GovernedParameter.TargetStateBytesPerDay;
}
