using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.State;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Fees;

/// <summary>
/// Identifies duties, which are the transactions that advance an epoch, a challenge or a vote (fees 4). Duties pay no fee, because each one
/// can succeed only a few times per epoch.
/// </summary>
internal static class Duties
{
    /// <summary>Checks without the state whether the transaction has the commands of a duty. With one more, it would be none.</summary>
    public static bool MayBeOne(Transaction transaction) => transaction.Commands is [ProcessSubsidies, InitiateEpochChange]
        or [EpochSyncDone or DeclareRepair or RevealNonce or CommitAnswers or DisputeAnswers or ProposeChange or VoteOnChange]
        or [VotingEnd or InitiateEpochChange or OpenChallenge or ForceSyncDone];

    /// <summary>Checks whether the transaction is a single duty command that the sender may send on behalf of a committee member.</summary>
    public static bool IsMembers(LedgerState state, Transaction transaction) => transaction.Commands switch
    {
        [EpochSyncDone done] => Runs(state, transaction.Sender, done.Node),
        [DeclareRepair repair] => Runs(state, transaction.Sender, repair.Node),
        [RevealNonce reveal] => Runs(state, transaction.Sender, reveal.Node),
        [CommitAnswers answers] => Runs(state, transaction.Sender, answers.Node),
        [DisputeAnswers dispute] =>
            Runs(state, transaction.Sender, dispute.Node) && !state.Challenge.Value.Disputes.ContainsKey(dispute.Node),
        [ProposeChange proposal] => VotesFor(state, transaction.Sender, proposal.Node),
        [VoteOnChange vote] => VotesFor(state, transaction.Sender, vote.Node),
        _ => false,
    };

    /// <summary>
    /// Checks whether the transaction is a network-wide duty that any account may send, such as ending the vote or changing the epoch.
    /// Operators send these transactions from their gateways.
    /// </summary>
    public static bool IsCommonStep(LedgerState state, Transaction transaction) => transaction.Commands switch
    {
        [VotingEnd] or [InitiateEpochChange] or [ProcessSubsidies, InitiateEpochChange] or [OpenChallenge] => true,
        [ForceSyncDone] => !OnlyRaisesAlarm(state),
        _ => false,
    };

    /// <summary>Whether this network-wide step is due at the given time.</summary>
    public static bool IsDue(LedgerState state, Transaction step, ulong nowMs)
    {
        EpochState epochs = state.Epochs.Value;
        ulong durationMs = state.Rules.EpochDurationMs;
        return step.Commands[^1] switch
        {
            VotingEnd when state.IsExpiring => false,
            VotingEnd => epochs.Phase.Kind == EpochPhaseKind.ChangeDone && nowMs >= EpochChange.VotingEndMs(epochs, durationMs),
            InitiateEpochChange => epochs.Next is not null && nowMs >= EpochChange.ChangeMs(epochs, durationMs),
            ForceSyncDone => epochs.Phase.Kind == EpochPhaseKind.ChangeSync && nowMs >= EpochChange.SyncTimeoutMs(state),
            OpenChallenge opening => IsAwaited(state, opening, nowMs),
            _ => false,
        };
    }

    private static bool IsAwaited(LedgerState state, OpenChallenge opening, ulong nowMs)
    {
        if (ChallengeProgress.Running(state, nowMs) is not { Opening: null } round)
            return false;
        int revealed = round.Nonces.Keys.Sum(node => state.Epochs.Value.Current.Find(node)!.Weight);
        return opening == new OpenChallenge(state.Now, round.Number, default) && ShardWeights.IsQuorum(revealed, state.Rules.Shards);
    }

    /// <summary>
    /// Checks whether forcing the sync would only raise an alarm, because too few shards have synced. Such a command could be repeated
    /// indefinitely, so it is not a duty.
    /// </summary>
    private static bool OnlyRaisesAlarm(LedgerState state) =>
        state.Epochs.Value.Phase is { Kind: EpochPhaseKind.ChangeSync } phase
        && !ShardWeights.HasOneCorrect(phase.SyncedWeight, state.Rules.Shards);

    private static bool Runs(LedgerState state, Address sender, ObjectId node) =>
        IsMember(state, node) && state.Nodes.Find(node)!.Account == sender;

    private static bool VotesFor(LedgerState state, Address sender, ObjectId node)
    {
        if (!IsMember(state, node))
            return false;
        Committees.Authority authority = state.Nodes.Find(node)!.GovernanceAuthority;
        Address? holder = authority.Object is { } item ? state.Objects.Find(item)?.Owner : authority.Account;
        return holder == sender;
    }

    private static bool IsMember(LedgerState state, ObjectId node) => state.Epochs.Value.Current.Find(node) is not null;
}
