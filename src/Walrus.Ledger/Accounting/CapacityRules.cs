using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Renewing;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Accounting;

/// <summary>Decides when votes for more capacity take effect (control plane 2.8).</summary>
internal static class CapacityRules
{
    /// <summary>Counts the votes again after one has changed. The capacity can only rise here.</summary>
    public static void Recount(LedgerState state)
    {
        if (!state.IsActive(Feature.ImmediateCapacity))
            return;
        EpochState epochs = state.Epochs.Value;
        ulong voted = CommitteeSelection.VotedCapacity(state, epochs.Current);
        if (voted > state.System.Value.TotalCapacity)
            state.System.Value = state.System.Value with { TotalCapacity = voted };
        LiveSpace live = state.Renewals.Space.Value;
        if (state.IsActive(Feature.AssuredRenewals) && voted > live.Capacity)
            state.Renewals.Space.Value = live with { Capacity = voted };

        // The next epoch's capacity was fixed when voting ended, so the epoch change would otherwise undo the rise.
        if (epochs.Next is not { } next)
            return;
        state.Epochs.Value = epochs with { VotedCapacity = Math.Max(epochs.VotedCapacity, CommitteeSelection.VotedCapacity(state, next)) };
    }

    /// <summary>Returns the higher capacity that the current votes will bring, and its first epoch, or null if there is none.</summary>
    public static (ulong Bytes, Epoch From)? FindPendingRise(LedgerState state)
    {
        EpochState epochs = state.Epochs.Value;
        ulong current = SpaceMarket.Capacity(state);
        if (epochs.VotedCapacity > current)
            return (epochs.VotedCapacity, state.Now.Plus(1));
        ulong voted = CommitteeSelection.VotedCapacity(state, epochs.Next ?? epochs.Current);
        return voted > current ? (voted, state.Now.Plus(epochs.Next is null ? 1u : 2u)) : null;
    }
}
