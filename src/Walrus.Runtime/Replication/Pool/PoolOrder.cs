using Walrus.Ledger.Commands;
using Walrus.Ledger.Fees;

namespace Walrus.Runtime.Replication.Pool;

/// <summary>Determines the order in which a pool's transactions are put in blocks and evicted (consensus 12).</summary>
internal static class PoolOrder
{
    // Limits priority to this many transactions, so that a member cannot fill the pool with transactions that are never evicted.
    private const int ReservedPerAccount = 16;

    /// <summary>
    /// Selects transactions round-robin by account. Accounts with a duty come first, then accounts with a renewal, and then the longest
    /// waiting.
    /// </summary>
    /// <param name="accounts">The ready transactions of each account.</param>
    /// <param name="bytes">The maximum total size of the transactions.</param>
    /// <param name="paidUnits">
    /// The limit on paid units in the block, beyond which no account gets a second transaction. If null, the budgets of all lanes are
    /// ignored.
    /// </param>
    public static IEnumerable<PoolEntry> ForBlock(IEnumerable<IEnumerable<PoolEntry>> accounts, long bytes, ulong? paidUnits)
    {
        Queue<Queue<PoolEntry>> turns = new(accounts.Select(static ready => new Queue<PoolEntry>(ready))
            .Where(static ready => ready.Count > 0)
            .OrderBy(static ready => (ready.Take(ReservedPerAccount).Min(static entry => entry.Bid.Lane), ready.Peek().Arrived)));
        Dictionary<Lane, ulong> used = [];
        HashSet<Type> steps = [];
        for (int firstTurns = turns.Count; turns.TryDequeue(out Queue<PoolEntry>? ready); firstTurns--)
        {
            if (!ready.TryDequeue(out PoolEntry? next) || next.Signed.Length > bytes)
                continue;
            ulong units = used.GetValueOrDefault(next.Bid.Lane);
            ulong? room = next.Bid.Lane == Lane.Paid && firstTurns <= 0 ? paidUnits : BlockBudget.Of(next.Bid.Lane);
            if (paidUnits is not null && (units >= room || IsRepeatedStep(next, steps)))
                continue;
            used[next.Bid.Lane] = units + next.Bid.Units;
            bytes -= next.Signed.Length;
            turns.Enqueue(ready);
            yield return next;
        }
    }

    /// <summary>
    /// Returns the entries in eviction order. Entries that no block could include come first, followed by the cheapest. At equal prices,
    /// the last entries of the longest queues come first. An account's later entries are evicted before its earlier ones, so eviction
    /// leaves no gaps.
    /// </summary>
    public static IEnumerable<PoolEntry> WorstFirst(IEnumerable<PoolEntry> entries, IEnumerable<AccountQueue> accounts)
    {
        Dictionary<PoolEntry, (Lane, ulong, int)> ranks = [];
        HashSet<Type> steps = [];
        foreach (AccountQueue account in accounts)
        {
            (Lane lane, ulong price) = (Lane.Duty, ulong.MaxValue);
            foreach ((int depth, PoolEntry entry) in account.Ready().TakeWhile(entry => !IsRepeatedStep(entry, steps)).Index())
            {
                lane = depth < ReservedPerAccount ? (Lane)Math.Max((int)lane, (int)entry.Bid.Lane) : Lane.Paid;
                price = entry.Bid.Lane == Lane.Paid ? Math.Min(price, entry.Price) : price;
                ranks[entry] = (lane, ulong.MaxValue - price, depth);
            }
        }

        return entries.OrderByDescending(entry => (!ranks.ContainsKey(entry), ranks.GetValueOrDefault(entry), entry.Arrived));
    }

    /// <summary>Detects a duplicate network-wide step. Anybody can submit such a step, but only one of each kind can succeed.</summary>
    private static bool IsRepeatedStep(PoolEntry entry, HashSet<Type> seen) =>
        entry is { Bid.Lane: Lane.Duty, Signed.Transaction.Commands: [.., var last] }
        && last is VotingEnd or InitiateEpochChange or ForceSyncDone or OpenChallenge
        && !seen.Add(entry.Signed.Transaction.Commands[0].GetType());
}
