using Walrus.Client.Json;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Ledger;

/// <summary>What every client finds out before it stakes.</summary>
internal static class StakeChecks
{
    private const ulong LeastReserve = HumanText.FrostPerWal / 1000;

    /// <summary>
    /// Explains why a holder of stakes must not spend an amount, or returns null. An account without WAL can send no transaction, so it
    /// keeps enough for this one, a request and a withdrawal, each of which costs less than a store. The ledger itself refuses an amount
    /// above the balance.
    /// </summary>
    public static async Task<string?> ExplainLockOutAsync(
        this LedgerClient ledger, Address holder, UInt128 amount, CancellationToken cancellationToken)
    {
        ulong balance = (await ledger.GetAccountAsync(holder, limit: 1, cancellation: cancellationToken).ConfigureAwait(false)).Balance;
        FeesBody? fees = (await ledger.GetInfoAsync(cancellationToken).ConfigureAwait(false)).Fees;
        ulong reserve = ulong.CreateSaturating(LeastReserve + 3 * (UInt128)(fees?.StoreFee.Value ?? 0));
        return amount > balance || amount + reserve <= balance
            ? null
            : $"The account must keep {HumanText.WalNumber(reserve)} WAL to be able to withdraw its stakes, "
                + $"so it can spend at most {HumanText.WalNumber(balance - Math.Min(reserve, balance))} WAL.";
    }

    /// <summary>Gets the sentences that a holder should read before staking with these nodes.</summary>
    public static async Task<string[]> GetWarningsAsync(
        this LedgerClient ledger, IReadOnlyCollection<ObjectId> nodes, CancellationToken cancellationToken) =>
    [
        .. from node in (await ledger.GetYieldsAsync(cancellationToken).ConfigureAwait(false)).Nodes
           where node.AcceptsStake && nodes.Contains(node.Id)
           from warning in node.Warnings
           select warning.Message.Visible(),
    ];
}
