using Walrus.Core.Bcs;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Governance;

/// <summary>The change that a proposal requests. The hierarchy is closed, and each kind of change has a fixed number and layout.</summary>
public abstract record GovernedChange : IBcs<GovernedChange>
{
    private protected GovernedChange() { }

    /// <summary>Sets the value of a governed parameter.</summary>
    /// <param name="Parameter">The parameter.</param>
    /// <param name="Value">The new value, which must be within the parameter's bounds.</param>
    public sealed record SetParameter(GovernedParameter Parameter, ulong Value) : GovernedChange
    {
        private protected override void WriteFields(BcsWriter writer)
        {
            writer.Uleb(0);
            writer.U16((ushort)Parameter);
            writer.U64(Value);
        }
    }

    /// <summary>Activates a feature, which increments the protocol version.</summary>
    /// <param name="Feature">The feature.</param>
    public sealed record Activate(Feature Feature) : GovernedChange
    {
        private protected override void WriteFields(BcsWriter writer)
        {
            writer.Uleb(1);
            writer.U16((ushort)Feature);
        }
    }

    /// <inheritdoc/>
    public void Write(BcsWriter writer) => WriteFields(writer);

    /// <inheritdoc/>
    public static GovernedChange Read(ref BcsReader reader) => reader.Uleb() switch
    {
        0 => new SetParameter((GovernedParameter)reader.U16(), reader.U64()),
        1 => new Activate((Feature)reader.U16()),
        int other => throw new BcsException($"{other} is not a kind of governed change."),
    };

    private protected abstract void WriteFields(BcsWriter writer);
}
