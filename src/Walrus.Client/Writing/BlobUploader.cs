using System.Diagnostics;
using System.Diagnostics.Metrics;
using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.Reading;
using Walrus.Client.StorageNodes;
using Walrus.Client.Watching;
using Walrus.Client.Work;
using Walrus.Core;
using Walrus.Core.Buffers;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;

namespace Walrus.Client.Writing;

/// <summary>
/// Brings registered blobs to the storage nodes and collects their confirmations. One per
/// process; safe for concurrent use.
/// </summary>
/// <param name="clients">The nodes.</param>
/// <param name="memory">What encoded slivers may take, over all uploads.</param>
/// <param name="work">Where encoding runs.</param>
/// <param name="time">The clock of deadlines and pauses.</param>
/// <param name="options">Limits.</param>
/// <param name="verifier">Checks the certificates. A ledger in this process that shares it need not check them again.</param>
/// <param name="meters">Makes the meter for the time that a quorum takes; null to measure nothing.</param>
public sealed class BlobUploader(
    StorageNodeClients clients, MemoryBudget memory, BoundedWork work, TimeProvider time,
    BlobUploaderOptions? options = null, IAggregateVerifier? verifier = null,
    IMeterFactory? meters = null)
{
    private const int RememberedBlobs = 1024;

    private readonly LruCache<BlobId, ConfirmationCertificate> _certified = new(RememberedBlobs);
    private readonly BlobUploaderOptions _options = options ?? new BlobUploaderOptions();
    private readonly BackgroundUploads _background = new(memory.TotalBytes / 4);
    private readonly Histogram<double>? _quorumTime =
        meters?.CreateDuration("walrus.quorum.duration", "Time from the start of an upload until a quorum has confirmed the blob.");
    private int _encodings;

    /// <summary>Longest time from the start until a quorum has confirmed.</summary>
    public TimeSpan Deadline => _options.Deadline;

    /// <summary>Learns the slivers of encoded blobs, for the reader of the process.</summary>
    internal KnownSlivers? Known { get; init; }

    /// <summary>
    /// Computes a blob's metadata. A blob of moderate size is encoded in the same pass, if memory for its slivers is free now; the
    /// others are encoded once more when they are uploaded, in parts that memory has room for.
    /// </summary>
    /// <param name="parameters">The network's parameters.</param>
    /// <param name="source">The blob's bytes; read until the last upload has completed.</param>
    /// <param name="cancellation">Cancels the call.</param>
    /// <exception cref="BlobTooLargeException">The blob exceeds what the shards can hold.</exception>
    /// <exception cref="IOException">The source cannot be read.</exception>
    public async Task<PreparedBlob> PrepareAsync(RedStuffParameters parameters, IBlobSource source, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(parameters);
        ArgumentNullException.ThrowIfNull(source);
        BlobEncoder encoder = new(parameters) { MaxParity = _options.ParityBytes };
        SliverBatch? slivers = await TryMakeRoomAsync(parameters, source.Length, cancellation).ConfigureAwait(false);
        Interlocked.Increment(ref _encodings);
        try
        {
            return new PreparedBlob(await work.RunAsync(Encode, cancellation).ConfigureAwait(false), source, slivers);
        }
        catch
        {
            slivers?.Dispose();
            throw;
        }
        finally
        {
            Interlocked.Decrement(ref _encodings);
        }

        VerifiedBlobMetadata Encode()
        {
            // Other work, such as verifying the previous blob at its last nodes, ends long before an encoding does.
            int threads = Math.Max(work.AvailableThreads, work.Slots / Volatile.Read(ref _encodings));
            EncodingOptions encoding = new() { MaxDegreeOfParallelism = threads, CancellationToken = cancellation };
            if (slivers is null)
                return encoder.ComputeMetadata(source, encoding);
            VerifiedBlobMetadata metadata = encoder.Encode(source, slivers, encoding);
            Known?.AddEncoded(metadata, slivers);
            return metadata;
        }
    }

    /// <summary>As the other overload, for a blob whose metadata alone is known, within the <see cref="Deadline"/>.</summary>
    /// <exception cref="InsufficientConfirmationsException">A quorum became impossible, or did not confirm in time.</exception>
    public async Task<UploadResult> UploadAsync(
        VerifiedBlobMetadata metadata, IBlobSource source, CommitteeSnapshot committee,
        BlobPersistence persistence, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(metadata);
        using PreparedBlob blob = new(metadata, source);
        return await UploadAsync(blob, committee, persistence, Deadline, cancellation).ConfigureAwait(false);
    }

    /// <summary>
    /// Serves all nodes at once. Completes once a quorum has confirmed and the other nodes that can be reached have had
    /// a fair chance: half the quorum's time again. With a <see cref="BlobUploaderOptions.BackgroundTimeout"/> it does not wait for them.
    /// </summary>
    /// <param name="blob">The blob; in use, by several threads, until the task has completed.</param>
    /// <param name="committee">The nodes that hold the blob.</param>
    /// <param name="persistence">How the blob is registered.</param>
    /// <param name="limit">Longest time until a quorum has confirmed.</param>
    /// <param name="cancellation">Cancels the call.</param>
    /// <exception cref="InsufficientConfirmationsException">A quorum became impossible, or did not confirm in time.</exception>
    /// <exception cref="MemoryBudgetException">Memory for the slivers did not come free in time.</exception>
    /// <exception cref="IOException">The source cannot be read.</exception>
    public async Task<UploadResult> UploadAsync(
        PreparedBlob blob, CommitteeSnapshot committee, BlobPersistence persistence, TimeSpan limit, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(blob);
        ArgumentNullException.ThrowIfNull(committee);
        VerifiedBlobMetadata metadata = blob.Metadata;
        if (metadata.Parameters.Shards != committee.Parameters.Shards)
            throw new ArgumentException(
                $"The blob is encoded for {metadata.Parameters.Shards} shards, the committee has {committee.Parameters.Shards}.",
                nameof(blob));
        cancellation.ThrowIfCancellationRequested();
        using CancellationTokenSource deadline = new(limit < TimeSpan.Zero ? TimeSpan.Zero : limit, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation, deadline.Token);
        long start = time.GetTimestamp();
        UploadJob job = new(metadata, persistence, committee.Epoch, _options, time);
        UploadQuorum quorum = new(committee, metadata.BlobId, persistence, _options, verifier, time);
        // The nodes probably still hold a blob that was uploaded lately, so they are asked before slivers are sent.
        SliverBatch? atOnce = _certified.Find(metadata.BlobId) is null ? blob.Slivers : null;
        RunningUpload upload =
            new(job, quorum, atOnce, token => new SharedEncoding(job, blob, memory, _background, work, committee.Members.Length, token));
        bool isInBackground = false;
        try
        {
            upload.Start(committee, clients);
            ConfirmationCertificate certificate = await quorum.Certified.WaitAsync(stop.Token).ConfigureAwait(false);
            _certified.GetOrAdd(metadata.BlobId, certificate);
            TimeSpan quorumTime = time.GetElapsedTime(start);
            _quorumTime?.Record(quorumTime.TotalSeconds);
            blob.Slivers?.Lease.EndWorkAfter(quorumTime);
            isInBackground = TryMoveToBackground(upload, blob);
            if (!isInBackground)
                await GraceAsync(upload.Finished, quorumTime, stop.Token).ConfigureAwait(false);
            return new UploadResult(certificate, quorum.Results());
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new InsufficientConfirmationsException(metadata.BlobId, committee.Parameters.Shards, quorum.Results());
        }
        finally
        {
            if (!isInBackground)
                await upload.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Only an upload with all slivers in memory can outlive its call: the blob's source belongs to the caller.</summary>
    private bool TryMoveToBackground(RunningUpload upload, PreparedBlob blob)
    {
        if (_options.BackgroundTimeout <= TimeSpan.Zero || blob.Slivers is not { } slivers || !_background.TryEnter(slivers))
            return false;
        _ = FinishAsync(upload, slivers);
        return true;
    }

    private async Task FinishAsync(RunningUpload upload, SliverBatch slivers)
    {
        using CancellationTokenSource timeout = new(_options.BackgroundTimeout, time);
        await Task.WhenAny(upload.Finished.WaitAsync(timeout.Token), _background.Evicted).ConfigureAwait(false);
        await upload.DisposeAsync().ConfigureAwait(false);
        _background.Leave(slivers);
    }

    /// <summary>Room for all slivers of a blob; null if they are too many to keep.</summary>
    private async ValueTask<SliverBatch?> TryMakeRoomAsync(
        RedStuffParameters parameters, long blobSize, CancellationToken cancellationToken)
    {
        long bytes = SliverBatch.BytesPerPair(parameters, blobSize) * parameters.Shards;
        return bytes <= _options.OnePassBytes
            && await memory.TryTakeAsync(bytes, _options.MemoryWait, cancellationToken).ConfigureAwait(false) is { } lease
            ? new SliverBatch(
                parameters, blobSize, [.. Enumerable.Range(0, parameters.Shards).Select(static pair => new SliverPairIndex(pair))], lease)
            : null;
    }

    private async Task GraceAsync(Task nodes, TimeSpan quorumTime, CancellationToken stop)
    {
        TimeSpan grace = TimeSpan.FromTicks(Math.Max(quorumTime.Ticks / 2, _options.MinGrace.Ticks));
        await nodes.WaitAsync(grace, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}

/// <summary>
/// Serves all nodes of one upload and reports to its quorum, until they are done or it is disposed. Owns the job and the quorum.
/// </summary>
internal sealed class RunningUpload : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _firstAnswer = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly UploadJob _job;
    private readonly UploadQuorum _quorum;
    private readonly SliverBatch? _atOnce;
    private readonly SharedEncoding _encoding;

    public RunningUpload(UploadJob job, UploadQuorum quorum, SliverBatch? atOnce, Func<CancellationToken, SharedEncoding> createEncoding) =>
        (_job, _quorum, _atOnce, _encoding) = (job, quorum, atOnce, createEncoding(_stop.Token));

    /// <summary>Completes when no node is being served any longer; never fails.</summary>
    public Task Finished { get; private set; } = Task.CompletedTask;

    public void Start(CommitteeSnapshot committee, StorageNodeClients clients)
    {
        NodeUpload[] nodes = [.. committee.Members.Select(
            member => new NodeUpload(_job, member.Name, committee.PairsOf(member, _job.Metadata.BlobId), clients.For(member)))];
        // Nodes of one process share its processors. Those beyond a quorum would delay it, so they wait for the first answer.
        bool sharesProcess = _atOnce is not null && Array.TrueForAll(nodes, node => node.TakesDirectly(_atOnce));
        var served = new Task[nodes.Length];
        for (int member = 0, weight = 0; member < nodes.Length; weight += committee.Members[member++].Weight)
        {
            bool isSpare = sharesProcess && ShardWeights.IsQuorum(weight, committee.Parameters.Shards);
            served[member] = ServeAsync(member, nodes[member], isSpare ? _firstAnswer.Task : Task.CompletedTask, _stop.Token);
        }

        Finished = Task.WhenAll(served);
    }

    /// <summary>Stops, and waits until neither the source nor the slivers are being read.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await Finished.ConfigureAwait(false);
        await _encoding.DisposeAsync().ConfigureAwait(false);
        _quorum.Dispose();
        _job.Dispose();
        _stop.Dispose();
    }

    private async Task ServeAsync(int member, NodeUpload node, Task turn, CancellationToken stop)
    {
        using Activity? trace = WalrusTelemetry.Activities.StartActivity("upload to node");
        trace?.SetTag("walrus.node", node.Name);
        try
        {
            await turn.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            Backoff backoff = _job.NewBackoff();
            for (bool isFirst = true; !await TryServeAsync(member, node, isFirst, stop).ConfigureAwait(false); isFirst = false)
            {
                if (!await _quorum.RetriesNeeded.WaitAsync(stop).ConfigureAwait(false))
                    return;
                await backoff.PauseAsync(stop).ConfigureAwait(false);
                if (_quorum.Certified.IsCompleted)
                    return;
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The upload has ended; this node stays unfinished.
        }
        // Any failure that is not the node's fault ends the upload.
        catch (Exception e)
        {
            _quorum.Break(e);
        }
    }

    /// <summary>False when the node failed and may be tried again.</summary>
    private async Task<bool> TryServeAsync(int member, NodeUpload node, bool isFirst, CancellationToken stop)
    {
        try
        {
            // A retry goes step by step: that shows early that the node is back, and sends only what it lacks.
            SignedMessage? confirmation = isFirst && _atOnce is not null
                ? await node.TrySendAtOnceAsync(_atOnce, stop).ConfigureAwait(false)
                : null;
            _quorum.Confirm(member, confirmation ?? await SendInStepsAsync(member, node, stop).ConfigureAwait(false));
            return true;
        }
        catch (Exception e) when (e is StorageNodeException or ProtocolException and not BlobTooLargeException)
        {
            _encoding.StopWaitingFor(member);
            _quorum.Fail(member, e);
            return !UploadFailure.MayRecover(e);
        }
        finally
        {
            _firstAnswer.TrySetResult();
        }
    }

    private async Task<SignedMessage> SendInStepsAsync(int member, NodeUpload node, CancellationToken stop)
    {
        SignedMessage? confirmation = await node.PrepareAsync(stop).ConfigureAwait(false);
        _quorum.Resume(member);
        if (confirmation is null && node.LackingPairs is { Length: > 0 } lacking)
        {
            await foreach (SliverBatch batch in _encoding.BatchesAsync(member, lacking, stop).ConfigureAwait(false))
                await node.SendAsync(batch, stop).ConfigureAwait(false);
        }

        _encoding.StopWaitingFor(member);
        return confirmation ?? await node.ConfirmAsync(stop).ConfigureAwait(false);
    }
}
