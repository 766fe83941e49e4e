using Walrus.Core.Identifiers;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Committees;

/// <summary>
/// Maintains the active set of committee candidates (control plane 3.7). A candidate's stake is its pool's balance in the first epoch whose
/// committee has not been selected.
/// </summary>
internal static class ActiveSetRules
{
    /// <summary>Returns the first epoch whose committee has not been selected yet.</summary>
    public static Epoch Horizon(LedgerState state) => state.Now.Plus(state.Epochs.Value.Next is null ? 1u : 2u);

    /// <summary>Refreshes a node's entry after an operation that may have changed its stake.</summary>
    public static void Update(LedgerState state, ObjectId node)
    {
        ulong stake = IsBarred(state, node) ? 0 : state.Pools.Find(node)!.BalanceAt(Horizon(state));
        state.ActiveSet.Value = state.ActiveSet.Value.With(node, stake);
    }

    /// <summary>
    /// Returns the candidates for committee selection. Under <see cref="Feature.OpenNetwork"/>, they are the nodes with the most stake,
    /// including nodes outside the active set. Otherwise, an attacker could evict real nodes from the set with large stakes and then
    /// withdraw those stakes immediately.
    /// </summary>
    public static ActiveSet Candidates(LedgerState state)
    {
        if (!state.IsActive(Feature.OpenNetwork))
            return state.ActiveSet.Value;
        Epoch horizon = Horizon(state);
        HashSet<ObjectId> present = [.. state.ActiveSet.Value.Entries.Select(static entry => entry.Node)];
        IEnumerable<ActiveSetEntry> outsiders =
            from pool in state.Pools.Unordered()
            where !present.Contains(pool.Key) && !IsBarred(state, pool.Key)
            let stake = pool.Value.BalanceAt(horizon)
            where stake > 0
            orderby stake descending, pool.Key
            select new ActiveSetEntry(pool.Key, stake);
        return outsiders.Take(ActiveSet.MaxSize).Aggregate(state.ActiveSet.Value, static (set, entry) => set.With(entry.Node, entry.Stake));
    }

    /// <summary>
    /// Whether a node is barred from the next committee, because it is absent or suspended. A node that fails two storage challenges in a
    /// row is suspended for one committee selection.
    /// </summary>
    public static bool IsBarred(LedgerState state, ObjectId node) =>
        state.Challenge.Value.Suspended.Contains(node) || state.Attendance.Value.Absent.Contains(node);
}
