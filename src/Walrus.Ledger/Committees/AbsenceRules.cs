using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Events;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Committees;

/// <summary>
/// Excludes members from committee selection when they stop attesting to their shards (control plane 4.9). These rules require
/// <see cref="Feature.OpenNetwork"/>.
/// </summary>
internal static class AbsenceRules
{
    /// <summary>
    /// At the start of an epoch, checks which members of the outgoing committee <paramref name="ended"/> failed to attest.
    /// </summary>
    public static void Turn(LedgerState state, Committee ended, Action<EventBody> emit)
    {
        if (!state.Markets.Governance.Value.Features.TryGetValue(Feature.OpenNetwork, out Epoch since))
            return;
        if (since == state.Now)
            KeepOutsidersOut(state);
        else
            DropSilent(state, ended, emit);
    }

    /// <summary>
    /// Makes an absent node a candidate again. The caller must have checked that the request came from the node's account.
    /// </summary>
    public static void Return(LedgerState state, ObjectId node)
    {
        Attendance attendance = state.Attendance.Value;
        if (!attendance.Absent.Contains(node))
            return;
        state.Attendance.Value = attendance with { Absent = attendance.Absent.Remove(node) };
        ActiveSetRules.Update(state, node);
    }

    /// <summary>
    /// Marks staked nodes outside the active set as absent when the open network feature is activated. From then on, selection considers
    /// all staked nodes, so it would otherwise bring back nodes that were dropped for failed challenges.
    /// </summary>
    private static void KeepOutsidersOut(LedgerState state)
    {
        Epoch horizon = ActiveSetRules.Horizon(state);
        HashSet<ObjectId> candidates = [.. state.ActiveSet.Value.Entries.Select(static entry => entry.Node)];
        IEnumerable<ObjectId> outsiders =
            from pool in state.Pools.Unordered()
            where !candidates.Contains(pool.Key) && pool.Value.BalanceAt(horizon) > 0
            select pool.Key;
        state.Attendance.Value = Attendance.Full with { Absent = [.. outsiders] };
    }

    private static void DropSilent(LedgerState state, Committee ended, Action<EventBody> emit)
    {
        Attendance before = state.Attendance.Value;
        ImmutableSortedSet<ObjectId> silent = FindSilent(state, ended);
        // Challenge settlement has already removed the suspended nodes from the active set and reported them.
        ImmutableSortedSet<ObjectId> known = before.Absent.Union(state.Challenge.Value.Suspended);
        ImmutableSortedSet<ObjectId> dropped = silent.Intersect(before.Silent).Except(known);
        state.Attendance.Value = new Attendance(silent, known.Union(dropped));
        foreach (ObjectId node in dropped)
        {
            ActiveSetRules.Update(state, node);
            emit(new ActiveSetUpdated(state.Now, node, 0));
        }
    }

    /// <summary>
    /// Returns the members that did not attest. If no quorum attested, no member is blamed, because the network may have been at fault.
    /// </summary>
    private static ImmutableSortedSet<ObjectId> FindSilent(LedgerState state, Committee ended)
    {
        CommitteeMember[] silent = [.. ended.Members.Where(member => state.Nodes.Find(member.Node)!.LastSyncDone < ended.Epoch)];
        int attested = ended.Weight - silent.Sum(static member => member.Weight);
        if (!ShardWeights.IsQuorum(attested, state.Rules.Shards))
            return [];
        return [.. silent.Select(static member => member.Node).Where(node => !RepairRules.IsDeclared(state, node, ended.Epoch))];
    }
}
