using Microsoft.Extensions.Logging;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Runtime.Checkpoints.Sources;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Checkpoints;

namespace Walrus.Runtime.Checkpoints;

/// <summary>
/// Obtains and stores checkpoints for this process. A block that changes the epoch gets a permanent checkpoint immediately, and the head
/// gets one every second while blocks are arriving. Checkpoints from the source are verified against the blocks that this process executed.
/// </summary>
internal sealed partial class CheckpointKeeper(
    LedgerReplica replica, LedgerFounding founding, ICheckpointStore store, CheckpointGuard guard,
    ICheckpointSource source, NetworkClock clock, ILogger<CheckpointKeeper> logger) : IWakingJob
{
    /// <summary>The interval between checkpoints while new blocks are arriving (ledger format 5).</summary>
    internal static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(900);

    private static readonly TimeSpan HeaderTimeout = TimeSpan.FromSeconds(2);

    // Counts the failed attempts for each hand-over, so that a permanently unavailable one does not starve the others.
    private readonly Dictionary<Epoch, int> _refusals = [];
    private volatile Checkpoint? _newest;
    private volatile Task _saving = Task.CompletedTask;
    private bool _isJournalVerified;

    /// <summary>The newest checkpoint obtained since this process started, or null if there is none yet.</summary>
    public Checkpoint? Newest => _newest;

    /// <summary>The newest checkpoint that was stored before this process started.</summary>
    internal Checkpoint? Earlier { get; private set; }

    /// <summary>Whether the journal differs from the one that the committee signed, or is damaged at the block being compared.</summary>
    public bool HasFailed { get; private set; }

    public JobOptions Options { get; } = new("checkpoints") { MaxBackoffPeriods = 1 };

    public TimeSpan Period => Interval;

    /// <summary>Returns the checkpoint of a header that this process executed, or null if too few nodes sign in time.</summary>
    public async Task<Checkpoint?> CertifyAsync(BlockHeader header)
    {
        ArgumentNullException.ThrowIfNull(header);
        if (_newest is { } newest && newest.Header == header)
            return newest;
        return await source.CertifyAsync(header.Height) is { } checkpoint ? await AcceptAsync(checkpoint) : null;
    }

    /// <summary>Returns the hand-over of an epoch's committee, or null if it has not been signed yet.</summary>
    public async Task<CommitteeHandover?> FindHandoverAsync(Epoch epoch, CancellationToken cancellation = default)
    {
        // A process that joined later requests older hand-overs from the source.
        return await store.FindHandoverAsync(epoch, cancellation) is { } bytes
            ? BcsFormat.FromBytes<CommitteeHandover>(bytes)
            : await source.FindHandoverAsync(epoch);
    }

    /// <summary>
    /// Waits for the hand-over of an epoch's committee while it is being collected. Returns null if it is not available within
    /// <paramref name="limit"/>.
    /// </summary>
    public async Task<CommitteeHandover?> WaitForHandoverAsync(Epoch epoch, TimeSpan limit, CancellationToken cancellation = default)
    {
        try
        {
            await replica.Headers.WhenSettled(epoch).WaitAsync(limit, clock.Underlying, cancellation);
        }
        catch (TimeoutException)
        {
            return null;
        }

        return await FindHandoverAsync(epoch, cancellation);
    }

    public Task NextWakeUp() => replica.NextMove();

    // Treat every failure as an outage, because the signatures come from other processes, which can throw any exception.
    public bool IsOutage(Exception failure) => true;

    public bool IsFatal(Exception failure) => HasFailed;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (!_isJournalVerified)
            await RequireSignedJournalAsync(cancellationToken);
        // End the pause early when the epoch changes, because light clients need the signed hand-over to the new committee.
        Task rest = Task.WhenAny(Task.Delay(Interval, clock.Underlying, cancellationToken), replica.Headers.NextTurn());
        bool isComplete = await TryHandOverAsync() & await TryCertifyHeadAsync();
        if (_saving.IsFaulted)
            await (_saving = SaveAsync(_newest!));
        return (isComplete ? StepResult.Done : StepResult.More) with { Rest = rest };
    }

    private async Task RequireSignedJournalAsync(CancellationToken stopping)
    {
        try
        {
            await guard.RequireAsync().WaitAsync(stopping);
            if (await store.FindNewestAsync(stopping) is { } kept)
                Earlier = BcsFormat.FromBytes<Checkpoint>(kept);
            _isJournalVerified = true;
        }
        // An IOException is not fatal, because the journal may become readable again.
        catch (Exception ex) when (ex is not IOException && !stopping.IsCancellationRequested)
        {
            HasFailed = true;
            Log.Refused(logger, ex);
            throw;
        }
    }

    /// <summary>
    /// Collects missing hand-overs, and stops at the first failure. The failed hand-over is tried last in the next attempt.
    /// </summary>
    private async Task<bool> TryHandOverAsync()
    {
        foreach (EpochTurn turn in replica.Headers.OpenTurns().OrderBy(turn => _refusals.GetValueOrDefault(turn.Header.Epoch)))
        {
            Epoch epoch = turn.Header.Epoch;
            if (!await TryHandOverAsync(turn))
            {
                _refusals[epoch] = _refusals.GetValueOrDefault(epoch) + 1;
                return false;
            }

            _refusals.Remove(epoch);
        }

        return true;
    }

    private async Task<bool> TryCertifyHeadAsync()
    {
        BlockHeader head = replica.Read(static machine => machine.Head.Header);
        if (head.Epoch.Value == 0 || _newest?.Header.Height >= head.Height)
            return true;
        return await source.LatestAsync() is { } latest && (await AcceptAsync(latest))?.Header.Height >= head.Height;
    }

    private async Task<bool> TryHandOverAsync(EpochTurn turn)
    {
        Epoch epoch = turn.Header.Epoch;
        if (await store.FindHandoverAsync(epoch) is null)
        {
            if ((await FindHandoverAsync(epoch) ?? await GatherHandoverAsync(turn)) is not { } handover
                || handover.Checkpoint.Header != turn.Header)
                return false;
            handover.Verify(turn.Outgoing, founding.Certificates);
            await store.PutHandoverAsync(epoch, BcsFormat.ToBytes(handover));
        }

        replica.Headers.Settle(epoch);
        return true;
    }

    private async Task<CommitteeHandover?> GatherHandoverAsync(EpochTurn turn) =>
        await source.CertifyAsync(turn.Header.Height) is { } checkpoint ? new CommitteeHandover(checkpoint, turn.Next) : null;

    /// <summary>Verifies a checkpoint against the block that this process executed, and stores it if it is the newest.</summary>
    internal async Task<Checkpoint?> AcceptAsync(Checkpoint checkpoint)
    {
        BlockHeader? own = await replica.WaitForHeaderAsync(checkpoint.Header.Height, HeaderTimeout, clock.Underlying);
        if (own != checkpoint.Header || replica.Read(machine => CheckpointGatherer.RosterOf(machine, own)) is not { } roster)
            return null;
        await Task.Run(() => checkpoint.Verify(roster, founding.Certificates));
        if (_newest is null || _newest.Header.Height < own.Height)
        {
            _newest = checkpoint;
            await (_saving = SaveAsync(checkpoint));
        }

        return checkpoint;
    }

    private async Task SaveAsync(Checkpoint checkpoint)
    {
        await store.PutCheckpointAsync(checkpoint.Header.Height, BcsFormat.ToBytes(checkpoint));
        replica.RecordSigned(checkpoint.Header.Height);
    }

    private static partial class Log
    {
        [LoggerMessage(
            2, LogLevel.Critical,
            "The journal cannot be verified against the committee's checkpoints, so no further blocks are signed.")]
        public static partial void Refused(ILogger logger, Exception failure);
    }
}
