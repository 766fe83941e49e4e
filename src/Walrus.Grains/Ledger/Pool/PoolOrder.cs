using Walrus.Ledger.Commands;
using Walrus.Ledger.Fees;

namespace Walrus.Grains.Ledger;

/// <summary>Which of a pool's transactions go into a block first, and which are evicted first (consensus 12).</summary>
internal static class PoolOrder
{
    // A member cannot fill the pool with transactions that are never evicted.
    private const int ReservedPerAccount = 16;

    /// <summary>The accounts take turns: those with a duty first, then with a renewal, then the longest waiting.</summary>
    /// <param name="accounts">What each account has ready.</param>
    /// <param name="bytes">The most bytes of transactions.</param>
    /// <param name="paidUnits">The paid units up to which an account gets a second turn; null to keep to no budget in any lane.</param>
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
    /// What no block could take goes first, then the cheapest, and at one price the ends of the longest queues. No entry ranks above an
    /// earlier one of its account, so evicting leaves no gaps.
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

    /// <summary>Anybody can send a step for the whole network, but only one of a kind can succeed.</summary>
    private static bool IsRepeatedStep(PoolEntry entry, HashSet<Type> seen) =>
        entry is { Bid.Lane: Lane.Duty, Signed.Transaction.Commands: [.., var last] }
        && last is VotingEnd or InitiateEpochChange or ForceSyncDone or OpenChallenge
        && !seen.Add(entry.Signed.Transaction.Commands[0].GetType());
}
