using System.Collections.Immutable;
using System.Threading.Channels;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Availability;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Proofs;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Checkpoints;

/// <summary>
/// Thrown when a proof is temporarily unavailable, because the committee is not signing or too many requests are waiting.
/// </summary>
internal sealed class ProofUnavailableException(string message) : Exception(message);

/// <summary>
/// Creates availability proofs for the head block. Concurrent requests share one checkpoint, and there is a delay between checkpoints, so
/// the nodes sign at most a few times a second regardless of load.
/// </summary>
internal sealed class AvailabilityProver(LedgerReplica replica, CheckpointKeeper keeper, NetworkClock clock) : IWakingJob
{
    private const int Waiting = 1024;
    private const int Together = 256;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ProofTimeout = TimeSpan.FromSeconds(8);

    // Creating a proof may read from disk, and new blocks cannot be applied during that time.
    private static readonly TimeSpan MaxLockTime = TimeSpan.FromMilliseconds(100);

    private readonly Channel<Request> _requests =
        Channel.CreateBounded<Request>(new BoundedChannelOptions(Waiting) { SingleReader = true });

    private sealed record Request(BlobId Blob, TaskCompletionSource<(Checkpoint Checkpoint, AvailabilityEvidence Evidence)> Done);

    public JobOptions Options { get; } = new("availability_proofs") { RetriesOnWakeUp = true };

    /// <summary>
    /// Returns a proof for a block at or above the replica's current height. The proof includes the hand-overs starting with the committee
    /// of epoch <paramref name="from"/>.
    /// </summary>
    /// <exception cref="ProofUnavailableException">
    /// Too few nodes signed in time, a hand-over is not signed yet, or too many requests are waiting.
    /// </exception>
    public async Task<AvailabilityProof> ProveAsync(BlobId blob, Epoch from, CancellationToken cancellation = default)
    {
        // No committee signs block 0, so wait for block 1.
        if (!await replica.WaitForHeightAsync(1, ProofTimeout, clock.Underlying, cancellation))
            throw new ProofUnavailableException("the ledger has no block yet that a committee signs");
        Request request = new(blob, new(TaskCreationOptions.RunContinuationsAsynchronously));
        if (!_requests.Writer.TryWrite(request))
            throw new ProofUnavailableException("there are too many proof requests");
        try
        {
            (Checkpoint checkpoint, AvailabilityEvidence evidence) =
                await request.Done.Task.WaitAsync(ProofTimeout, clock.Underlying, cancellation);
            return new AvailabilityProof(checkpoint, evidence, await HandoversAsync(from, checkpoint.Header.Epoch, cancellation));
        }
        catch (TimeoutException)
        {
            throw new ProofUnavailableException("too few storage nodes signed in time");
        }
    }

    public Task NextWakeUp() => _requests.Reader.WaitToReadAsync().AsTask();

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (_requests.Reader.Count == 0)
            return StepResult.Done;
        Checkpoint? before = keeper.Newest;
        await AnswerAsync();
        TimeSpan pause = ReferenceEquals(before, keeper.Newest) ? TimeSpan.Zero : Pause;
        return StepResult.More with { Rest = Task.Delay(pause, clock.Underlying, cancellationToken) };
    }

    /// <summary>Moves waiting requests to the batch and proves them, until the batch is full or the time is up.</summary>
    private List<AvailabilityEvidence> ProveWaiting(LedgerMachine machine, List<Request> batch)
    {
        long started = clock.Underlying.GetTimestamp();
        List<AvailabilityEvidence> evidence = [];
        while (batch.Count < Together && _requests.Reader.TryRead(out Request? request))
        {
            batch.Add(request);
            evidence.Add(machine.ProveAvailability(request.Blob));
            if (clock.Underlying.GetElapsedTime(started) > MaxLockTime)
                break;
        }

        return evidence;
    }

    private async Task AnswerAsync()
    {
        List<Request> batch = [];
        try
        {
            (BlockHeader header, List<AvailabilityEvidence> evidence) =
                replica.Read(machine => (machine.Head.Header, ProveWaiting(machine, batch)));
            Checkpoint checkpoint = await keeper.CertifyAsync(header) ?? FindEquivalent(header)
                ?? throw new ProofUnavailableException("too few storage nodes signed in time");
            for (int i = 0; i < batch.Count; i++)
                batch[i].Done.TrySetResult((checkpoint, evidence[i]));
        }
        catch (Exception exception)
        {
            foreach (Request request in batch)
                request.Done.TrySetException(exception as ProofUnavailableException ?? new ProofUnavailableException(exception.Message));
            if (exception is not ProofUnavailableException)
                throw;
        }
    }

    /// <summary>
    /// Returns the last checkpoint if no blob has changed since then, because it is still valid for the current state. This is needed when
    /// the orderer stopped before its last blocks were signed.
    /// </summary>
    private Checkpoint? FindEquivalent(BlockHeader head) =>
        replica.Retention is not null && (keeper.Newest ?? keeper.Earlier) is { } last
        && last.Header.AvailabilityRoot == head.AvailabilityRoot ? last : null;

    private async Task<ImmutableArray<CommitteeHandover>> HandoversAsync(Epoch from, Epoch to, CancellationToken cancellationToken)
    {
        long asked = clock.GetTimestamp();
        ImmutableArray<CommitteeHandover>.Builder handovers = ImmutableArray.CreateBuilder<CommitteeHandover>();
        for (Epoch epoch = from.Value == 0 ? new Epoch(1) : from; epoch < to; epoch = epoch.Plus(1))
        {
            TimeSpan left = ProofTimeout - clock.GetElapsedTime(asked);
            handovers.Add(await keeper.WaitForHandoverAsync(epoch, left > TimeSpan.Zero ? left : TimeSpan.Zero, cancellationToken)
                ?? throw new ProofUnavailableException($"the hand-over of the committee of epoch {epoch} is not signed yet"));
        }

        return handovers.ToImmutable();
    }
}
