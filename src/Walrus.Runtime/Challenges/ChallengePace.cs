using Walrus.Ledger;
using Walrus.Ledger.Challenges;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Challenges;

/// <summary>Lets a storage challenge run to completion while the clock of a development network is being advanced.</summary>
internal sealed class ChallengePace(
    LedgerReplica replica, CommitteeDirectory committees, ClusterNodes nodes, IGrainFactory grains, NetworkClock clock)
{
    private const ulong SecondMs = 1000;

    // User traffic may keep the ledger busy forever, so stop waiting for the nodes after this many passes without a change to the
    // challenge.
    private const int QuietPasses = 3;

    // These timeouts let the clock advance even if other processes are down, while giving other operators time to compute their answers.
    private static readonly TimeSpan OpeningLimit = TimeSpan.FromSeconds(5), AnswerLimit = TimeSpan.FromSeconds(15);

    private bool _isWaiting;

    /// <summary>Whether this process is about to open the next round. If so, the clock waits for it without a timeout.</summary>
    internal bool OpensHere { get; set; }

    internal SoleOperator? Operator { get; set; }

    /// <summary>Returns the time of the next challenge event after <paramref name="now"/>, or null if there is none.</summary>
    internal DateTimeOffset? FindNext(DateTimeOffset now)
    {
        ulong nowMs = (ulong)now.ToUnixTimeMilliseconds();
        ulong next = replica.Read(machine => InstantsOf(machine).Where(instant => instant > nowMs).DefaultIfEmpty(ulong.MaxValue).Min());
        return next < long.MaxValue ? DateTimeOffset.FromUnixTimeMilliseconds((long)next) : null;
    }

    /// <summary>Waits until the nodes have completed all steps that are due.</summary>
    internal async Task SettleAsync(CancellationToken cancellationToken)
    {
        long position;
        int quiet = 0;
        do
        {
            await WaitForOpeningAsync(cancellationToken);
            position = replica.Position;
            EpochChallenge before = ReadChallenge();
            IEnumerable<string> here = committees.Current.Members.Select(static member => member.Name).Where(nodes.Hosts);
            bool[] waiting = await Task.WhenAll(here.Select(node => SettleAsync(node, position))).WaitAsync(cancellationToken);
            _isWaiting = waiting.Any(static isWaiting => isWaiting);
            await replica.CatchUpAsync(cancellationToken);
            if (replica.OrdersByCommittee || HasOtherOperators())
                await WaitWhileAsync(AwaitsOthers, AnswerLimit, cancellationToken);
            quiet = ReferenceEquals(ReadChallenge(), before) ? quiet + 1 : 0;
        }
        while (replica.Position != position && quiet < QuietPasses);

        EpochChallenge ReadChallenge() => replica.Read(static machine => machine.State.Challenge.Value);
    }

    private async Task<bool> SettleAsync(string node, long position)
    {
        try
        {
            return await grains.GetGrain<INodeGrain>(node).SettleChallengeAsync(position);
        }
        catch (Exception ex) when (ex is NodeUnavailableException || LostActor.IsLost(ex))
        {
            // A node that is down takes no part in the challenge.
            return false;
        }
    }

    /// <summary>
    /// Waits for a round that has enough nonces to be opened. That happens promptly unless the process that can open it is down.
    /// </summary>
    private async Task WaitForOpeningAsync(CancellationToken cancellationToken)
    {
        do
            await WaitWhileAsync(HasNonces, OpeningLimit, cancellationToken);
        while (OpensHere && replica.Read(HasNonces));
    }

    /// <summary>Returns whether a node of another operator has taken part in this epoch, and can be expected to answer.</summary>
    private bool HasOtherOperators() => Operator is { } own && replica.Read(static machine => machine.CurrentCommittee).Members.Any(
        member => !own.IsOwn(member.Node) && replica.Read(machine => machine.FindNode(member.Node)!.LastSyncDone == machine.Epoch));

    /// <summary>
    /// Returns whether the ledger shows that other operators' nodes are still working. Those nodes cannot be queried directly.
    /// </summary>
    private bool AwaitsOthers(LedgerMachine machine) => machine.RunningRound is { } round
        && clock.GetUnixMilliseconds() >= machine.ChallengeSchedule!.RevealMs(round.Number);

    private async Task WaitWhileAsync(Func<LedgerMachine, bool> holds, TimeSpan patience, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(patience, clock.Underlying);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            for (Task moved = replica.NextMove(); replica.Read(holds); moved = replica.NextMove())
                await moved.WaitAsync(either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return;
        }
    }

    private static bool HasNonces(LedgerMachine machine) => PendingRound.Find(machine) is not null;

    private IEnumerable<ulong> InstantsOf(LedgerMachine machine)
    {
        if (machine.ChallengeSchedule is not { } schedule)
            return [];
        return machine.RunningRound switch
        {
            { Opening: { } opening } => [opening.AtMs + SecondMs, opening.CommitByMs],
            { } round => [schedule.RevealMs(round.Number), schedule.AnybodyMs, schedule.OpenUntilMs(round.Number)],
            null when _isWaiting => [schedule.SilenceMs],
            null => machine.ChallengeBlockDueMs is { } pause ? [pause] : [],
        };
    }
}
