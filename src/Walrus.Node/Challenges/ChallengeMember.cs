using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Node.Healing;
using Walrus.Node.Healing.Compact;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Challenges;

/// <summary>
/// Takes part in the epoch's storage challenge for one node: it reveals the nonce, commits to the answers, and compares them with those of
/// other nodes. The node's grain wakes it when the ledger advances, but the work runs outside the grain's turns.
/// </summary>
internal sealed partial class ChallengeMember(
    LocalNode node, LedgerReplica replica, AccountSubmitters submitters,
    EpochAnswers answers, AnswerComparison comparison, NetworkClock clock,
    RestoreHold restore, ILogger<ChallengeMember> logger)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan SettlePause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan FailurePause = TimeSpan.FromSeconds(1);

    // Timers reject delays of more than 49 days, and a wrong or recently adjusted clock can make a duty appear further away than that.
    private static readonly TimeSpan MaxWait = TimeSpan.FromHours(1);

    // The development clock stops waiting for a step that has taken this long, for example because a disk hangs.
    private static readonly TimeSpan StepPatience = TimeSpan.FromMinutes(1);

    private readonly RefusalBackoff<(Epoch, byte?, ChallengeStep)> _backoff = new(clock, RetryPause, FailurePause);
    private OnDemandJob? _job;

    // The ledger position (which also determines the clock) at which the member began to wait for a timer, or -1 if it is not waiting.
    private long _waitingAt = -1;

    // The timestamp at which the running step began; null between steps.
    private volatile StrongBox<long>? _stepStart;

    /// <summary>The node's answers in the current epoch.</summary>
    public EpochAnswers Answers => answers;

    internal OnDemandJob Job =>
        LazyInitializer.EnsureInitialized(ref _job, () => new("node_challenges", node.Name, FollowAsync, clock.Underlying, logger));

    private bool IsStuck => _stepStart is { } start && clock.Underlying.GetElapsedTime(start.Value) > StepPatience;

    /// <summary>Signals the node to check for due steps, and returns immediately.</summary>
    public void Wake() => Job.Wake();

    /// <summary>
    /// Runs all due steps, and completes when the node has to wait for a timer or the ledger. Returns true if it is waiting for a timer. It
    /// also completes when a single step has taken more than a minute.
    /// </summary>
    public Task<bool> SettleAsync() => SettleAsync(CancellationToken.None);

    /// <inheritdoc cref="SettleAsync()"/>
    internal async Task<bool> SettleAsync(CancellationToken cancellationToken)
    {
        long position = replica.Position;
        Wake();
        while (!Job.IsIdle && !IsStuck)
        {
            if (Volatile.Read(ref _waitingAt) >= position)
                return true;
            await Task.Delay(SettlePause, clock.Underlying, cancellationToken);
        }

        return false;
    }

    /// <summary>Runs the due steps until further progress depends on the ledger.</summary>
    private async Task FollowAsync()
    {
        while (!node.Stopped)
        {
            Task moved = replica.NextMove();
            long position = replica.Position;
            if (await TimeStepAsync() is not var (wait, time))
                return;
            if (wait > TimeSpan.Zero)
                await WaitAsync(moved, position, wait, time);
        }
    }

    private async Task WaitAsync(Task moved, long position, TimeSpan timeout, TimeProvider time)
    {
        using CancellationTokenSource awake = new();
        Task elapsed = Task.Delay(timeout < MaxWait ? timeout : MaxWait, time, awake.Token);
        Volatile.Write(ref _waitingAt, position);
        await Task.WhenAny(moved, elapsed);
        Volatile.Write(ref _waitingAt, -1);
        await awake.CancelAsync();
    }

    private async Task<(TimeSpan Wait, TimeProvider Clock)?> TimeStepAsync()
    {
        _stepStart = new StrongBox<long>(clock.Underlying.GetTimestamp());
        try
        {
            return await StepAsync();
        }
        finally
        {
            _stepStart = null;
        }
    }

    /// <summary>Takes one step, and returns the delay before the next check, or null to wait until the ledger advances.</summary>
    private async Task<(TimeSpan Wait, TimeProvider Clock)?> StepAsync()
    {
        // A process that is catching up replays only challenges that have already ended. During a restore, no round opens.
        if (replica.IsBehind || restore.IsOn)
            return (FailurePause, clock);
        if (replica.Read(FindDuty) is not ({ } duty, ulong now))
            return null;
        if (_backoff.FindWait((duty.Epoch, duty.Round?.Number, duty.Step)) is { } pause)
            return (pause, clock.Underlying);
        return await TryDutyAsync(duty, now) is { } wait ? (wait, clock) : null;
    }

    /// <summary>
    /// Returns the node's current duty and the time. The clock is read under the ledger's lock, because an earlier reading could miss a
    /// clock advance.
    /// </summary>
    private (ChallengeDuty? Duty, ulong NowMs) FindDuty(LedgerMachine machine)
    {
        ulong now = (ulong)(clock.GetUtcNow() + node.ClockError).ToUnixTimeMilliseconds();
        return (ChallengeDuty.Of(machine, node.Name, now), now);
    }

    private async Task<TimeSpan?> TryDutyAsync(ChallengeDuty duty, ulong now)
    {
        try
        {
            switch (duty.Step)
            {
                case ChallengeStep.Reveal or ChallengeStep.Answer when node.Conduct == ChallengeConduct.StaysSilent:
                    return null;
                case ChallengeStep.Reveal:
                    await SubmitAsync(await SignNonceAsync(duty));
                    return TimeSpan.Zero;
                case ChallengeStep.Answer:
                    return await CommitAsync(duty) ? TimeSpan.Zero : null;
                case ChallengeStep.Compare:
                    return await CompareAsync(duty);
                default:
                    return duty.DueMs is { } due ? TimeSpan.FromMilliseconds(due - Math.Min(due, now)) : null;
            }
        }
        catch (LedgerRefusedException exception)
        {
            // Either the ledger's clock is behind this node's, or the round is over. The next check handles both cases.
            Log.Refused(logger, node.Name, duty.Step, duty.Epoch, exception.Reason);
            _backoff.RecordRefusal();
            return TimeSpan.Zero;
        }
        catch (Exception exception)
        {
            Log.Failed(logger, node.Name, duty.Step, duty.Epoch, exception);
            return FailurePause;
        }
    }

    private async Task<RevealNonce> SignNonceAsync(ChallengeDuty duty)
    {
        byte round = duty.Round!.Number;
        ChallengeNonceMessage message = new(replica.Read(static machine => machine.Network.Bytes), round);
        SignedMessage nonce = await Task.Run(() => SignedMessage.Sign(node.KeyIn(replica, duty.Epoch), duty.Epoch, message));
        return new RevealNonce(duty.Member.Node, duty.Epoch, round, nonce.Signature);
    }

    private async Task<bool> CommitAsync(ChallengeDuty duty)
    {
        byte round = duty.Round!.Number;
        if (await answers.FindAsync(round) is not { } found)
            return false;
        if (found.Own.Lacking.Length > 0)
            Log.Lacking(logger, node.Name, found.Own.Lacking.Length, found.Own.ShardsLeftOut.Count(), duty.Epoch);
        if (found.Own.Absent.Length > 0)
            Log.Absent(logger, node.Name, found.Own.Absent.Length, duty.Epoch);
        await SubmitAsync(new CommitAnswers(
            duty.Member.Node, duty.Epoch, round,
            [.. found.Own.Shards.OrderBy(static shard => shard.Shard)
                .Select(static shard => new ShardCommitment(shard.Shard, shard.ComputeCommitment()))]));
        return true;
    }

    private async Task<TimeSpan?> CompareAsync(ChallengeDuty duty)
    {
        (IReadOnlyList<ShardIndex> wrong, TimeSpan? again) = await comparison.CompareAsync(duty);
        if (wrong.Count > 0)
        {
            Log.Disputing(logger, node.Name, wrong.Count, duty.Epoch);
            await SubmitAsync(new DisputeAnswers(duty.Member.Node, duty.Epoch, [.. wrong.Order()]));
        }

        return again;
    }

    /// <summary>
    /// Submits a command unless the node was stopped during the step, which can take minutes. A resumed node repeats the step.
    /// </summary>
    private Task SubmitAsync(Command command) =>
        node.Stopped ? Task.CompletedTask : submitters.For(node.Account).SubmitAsync(new TransactionBuilder().Add(command));

    private static partial class Log
    {
        [LoggerMessage(
            1, LogLevel.Debug, "Node {Node}: the ledger refused the step {Step} of the storage challenge in epoch {Epoch} ({Reason}).")]
        public static partial void Refused(ILogger logger, string node, ChallengeStep step, Epoch epoch, string reason);

        [LoggerMessage(
            2, LogLevel.Warning, "Node {Node}: the step {Step} of the storage challenge in epoch {Epoch} failed; the node tries again.")]
        public static partial void Failed(ILogger logger, string node, ChallengeStep step, Epoch epoch, Exception failure);

        [LoggerMessage(
            3, LogLevel.Warning,
            "Node {Node} lacks {Slivers} of the challenged slivers, and cannot prove {Shards} of its shards in epoch {Epoch}. "
            + "It recovers them.")]
        public static partial void Lacking(ILogger logger, string node, int slivers, int shards, Epoch epoch);

        [LoggerMessage(4, LogLevel.Warning, "Node {Node} disputes the answers of {Shards} shards in epoch {Epoch}.")]
        public static partial void Disputing(ILogger logger, string node, int shards, Epoch epoch);

        [LoggerMessage(
            7, LogLevel.Warning,
            "Node {Node} lacks {Columns} of the challenged columns in epoch {Epoch}, and tries to recover them.")]
        public static partial void Absent(ILogger logger, string node, int columns, Epoch epoch);
    }
}

/// <summary>Provides the challenge member for each storage node of this process.</summary>
internal sealed class ChallengeMembers(
    LedgerReplica replica, CommitteeDirectory committees, AccountSubmitters submitters, StorageNodeClients clients, NodeHealers healers,
    IGrainFactory grains, BoundedWork work, NetworkClock clock, RestoreHold restore, ILogger<ChallengeMember> logger)
{
    private readonly ConcurrentDictionary<string, ChallengeMember> _members = new(StringComparer.Ordinal);

    /// <summary>Checks the column blobs that other shards lack. It is a property, because the public constructor cannot change.</summary>
    internal CompactRecovery? Recovery { get; set; }

    /// <summary>Gets or creates the challenge member for a node.</summary>
    public ChallengeMember For(LocalNode node) => _members.GetOrAdd(node.Name, _ => Create(node));

    private ChallengeMember Create(LocalNode node)
    {
        NodeHealer healer = healers.For(node);
        EpochAnswers answers = new(node, replica, committees, healer, grains, work, restore);
        PairInquiry inquiry = new(node, replica, clients, healer);
        AnswerComparison comparison = new(node, replica, committees, clients, answers, inquiry, clock)
        {
            Recovery = new RecoveryChecks(IsRecoverableAsync, logger),
        };
        return new ChallengeMember(node, replica, submitters, answers, comparison, clock, restore, logger);
    }

    private async Task<bool> IsRecoverableAsync(BlobId blob) => Recovery is not null
        && replica.Read(machine => machine.IsCertified(blob))
        && await Recovery.CheckAsync(blob, CancellationToken.None) == CompactVerdict.Consistent;
}
