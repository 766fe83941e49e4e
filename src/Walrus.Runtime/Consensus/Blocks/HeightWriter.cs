using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Consensus.Monitoring;
using Walrus.Runtime.Consensus.Peers;
using Walrus.Runtime.Consensus.Wire;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Joining;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Consensus.Blocks;

/// <summary>
/// Connects consensus to this operator's journal. It reads each height's context from the replica, and appends the decisions.
/// </summary>
internal sealed class HeightWriter(
    LedgerReplica replica, TransactionPool pool, DecisionArchive archive, ConsensusMonitor monitor, IConsensusIo io, NetworkClock clock,
    LedgerSequencerOptions options)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    private HeightContext? _last;
    private Seal? _appended;
    private long _emptyBlockAtMs;

    /// <summary>
    /// Returns true if the journal contains no block that the committee has decided. A journal that was initialized from a snapshot is
    /// checked separately, because its first block has no seal.
    /// </summary>
    public async Task<bool> IsFirstAsync(CancellationToken cancellationToken) =>
        replica.Read(static machine => machine.Head.Height) is var head
        && !(head > 1 && replica.Position == EpochSnapshots.JoinedPosition)
        && await FindSealAsync(head, cancellationToken) is null;

    /// <summary>Creates the state for the height after the replica's head.</summary>
    public async Task<HeightBlocks> NextAsync(Action<LedgerMachine> look, CancellationToken cancellationToken)
    {
        Facts facts = replica.Read(machine =>
        {
            look(machine);
            return Facts.Of(machine, options.IdleBlock);
        });
        replica.CheckRules();
        BlockHeader head = facts.Head;
        ValidatorSet validators = _last?.Validators.Epoch == facts.Committee.Epoch.Value ? _last.Validators : ValidatorsOf(facts.Committee);
        Seal? seal = await FindSealAsync(head.Height, cancellationToken);
        ProposerRotation rotation = seal is not null && head.Epoch == facts.Committee.Epoch
            ? seal.NextRotation(validators)
            : ProposerRotation.Start(validators, (long)head.TimestampMs);
        if (seal is not null && _last?.Height == head.Height)
            RecordDecided(_last, seal, head);

        // After the clock is advanced, produce a block immediately to record the new time.
        _emptyBlockAtMs = _last is not null && _last.ClockOffsetMs != facts.OffsetMs ? 0 : facts.EmptyBlockAtMs;
        _last = new HeightContext(head.Height + 1, rotation, (long)head.TimestampMs, facts.OffsetMs, facts.SkewMs);
        return new HeightBlocks(_last, facts.Committee.Certifying, facts.DuringChallenge, replica, pool, clock.Underlying);
    }

    /// <summary>Returns the time until an empty block is due. After that, the round's own timers take over.</summary>
    public TimeSpan UntilEmptyBlock(TimeSpan atMost) =>
        TimeSpan.FromMilliseconds(
            Math.Clamp(_emptyBlockAtMs - (clock.WallMilliseconds + _last!.ClockOffsetMs), 0, atMost.TotalMilliseconds));

    /// <summary>
    /// Appends a decided block, and completes when the replica has it. Any process of this operator may have appended it.
    /// </summary>
    public async Task AppendAsync(HeightBlocks height, Decision decision, CancellationToken cancellationToken)
    {
        (_appended, byte[] entry) = height.Record(decision);
        while (!height.IsOver)
        {
            try
            {
                long head = await io.AppendDecidedAsync(decision.Height, entry).WaitAsync(cancellationToken);
                await replica.WaitForPositionAsync(head, cancellationToken);
            }
            catch (Exception ex) when (!cancellationToken.IsCancellationRequested && !replica.HasFailed)
            {
                if (replica.Ordering.Trouble is null)
                    replica.Answering.Fail(new IOException($"block {decision.Height} is decided, but not written. {ex.Message}"));
                await Task.Delay(RetryPause, clock.Underlying, cancellationToken);
            }
        }
    }

    private static ValidatorSet ValidatorsOf(Committee committee) =>
        new(committee.Epoch.Value, [.. committee.Members.Select(static member => new Member(member.Node.ToNodeId(), member.Weight))]);

    private void RecordDecided(HeightContext context, Seal seal, BlockHeader header)
    {
        monitor.RecordDecided(context, seal, header);
        // A quorum has accepted this timestamp. If the local clock agrees with it, the clock can be trusted without the usual wait after
        // startup.
        if (clock.Behind(header.TimestampMs).Duration() <= GuardedClock.Tolerance)
            clock.KeepUpWith(header.TimestampMs);
    }

    private async Task<Seal?> FindSealAsync(ulong height, CancellationToken cancellationToken)
    {
        while (_appended?.Commit.Height != height)
        {
            try
            {
                return await archive.FindSealAsync(height, cancellationToken);
            }
            catch (IOException)
            {
                // No error is reported here, because the replica reads the same journal and reports the failure.
                await Task.Delay(RetryPause, clock.Underlying, cancellationToken);
            }
        }

        return _appended;
    }

    private sealed record Facts(
        BlockHeader Head, Committee Committee, long OffsetMs, long SkewMs, bool DuringChallenge, long EmptyBlockAtMs)
    {
        public static Facts Of(LedgerMachine machine, TimeSpan idleBlock)
        {
            BlockHeader head = machine.Head.Header;
            ulong idleAtMs = head.TimestampMs + Math.Min((ulong)idleBlock.TotalMilliseconds, machine.Genesis.EpochDurationMs / 50);
            return new Facts(
                head, machine.CurrentCommittee, machine.ClockOffsetMs, (long)machine.Parameter(GovernedParameter.ChallengeSkewMillis),
                machine.RunningRound is not null, (long)Math.Min(idleAtMs, machine.BlockDueMs ?? ulong.MaxValue));
        }
    }
}
