using System.Diagnostics;
using System.Diagnostics.Metrics;
using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.Reading;
using Walrus.Client.StorageNodes;
using Walrus.Client.Watching;
using Walrus.Client.Work;
using Walrus.Core.Buffers;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Signatures;

namespace Walrus.Client.Writing;

/// <summary>
/// Uploads blobs to the storage nodes and collects their confirmations. Use one instance per process; it is thread-safe.
/// </summary>
/// <param name="memory">The memory budget for the encoded slivers of all uploads.</param>
/// <param name="work">Runs the encoding.</param>
/// <param name="time">The clock for deadlines and retry delays.</param>
/// <param name="options">The upload limits.</param>
/// <param name="verifier">Verifies certificates. If a ledger in this process shares it, they are not verified twice.</param>
/// <param name="meters">Creates the meter for the time to reach a quorum. If null, nothing is measured.</param>
internal sealed class BlobUploader(
    StorageNodeClients clients, MemoryBudget memory, BoundedWork work, TimeProvider time,
    BlobUploaderOptions? options = null, IAggregateVerifier? verifier = null,
    IMeterFactory? meters = null)
{
    private const int RememberedBlobs = 1024;
    private const int MaxSmallSourceBytes = 32 << 20;

    private static readonly TimeSpan MaxAdmissionWait = TimeSpan.FromHours(1);

    private static readonly TimeSpan FastRecoveryWait = TimeSpan.FromSeconds(2);

    private readonly LruCache<BlobId, ConfirmationCertificate> _certified = new(RememberedBlobs);
    private readonly BlobUploaderOptions _options = options ?? new BlobUploaderOptions();
    private readonly BackgroundUploads _background = new(memory.TotalBytes / 4);
    private readonly MemoryBudget _largeSources = new(memory.TotalBytes, time);
    private readonly Histogram<double>? _quorumTime =
        meters?.CreateDuration("walrus.quorum.duration", "Time from the start of an upload until a quorum has confirmed the blob.");
    private int _encodings;

    /// <summary>The maximum time to wait for a quorum of confirmations.</summary>
    public TimeSpan Deadline => _options.Deadline;

    /// <summary>The cache in which the slivers of encoded blobs are recorded for this process's reader.</summary>
    internal KnownSlivers? Known { get; init; }

    /// <summary>Is told when a node fails an upload.</summary>
    internal Action<CommitteeMember, Exception>? OnNodeFailure { get; init; }

    /// <summary>Is told when too few nodes confirm an upload.</summary>
    internal Action? OnNoQuorum { get; init; }

    /// <summary>Says whether a certificate that this process has signed alone is verified here, and not only by the orderer.</summary>
    internal Func<bool> VerifiesOwnSignatures { get; init; } = static () => true;

    /// <summary>
    /// Computes a blob's metadata. If the blob has a moderate size and enough memory is free, its slivers are encoded in the same pass.
    /// Otherwise it is encoded again during the upload, in batches that fit in memory.
    /// </summary>
    /// <param name="parameters">The network's parameters.</param>
    /// <param name="source">The blob's content, which must stay readable until the last upload has completed.</param>
    /// <exception cref="BlobTooLargeException">The blob exceeds the network's maximum blob size.</exception>
    /// <exception cref="IOException">The source cannot be read.</exception>
    public Task<PreparedBlob> PrepareAsync(RedStuffParameters parameters, IBlobSource source, CancellationToken cancellation) =>
        PrepareAsync(parameters, EncodingType.RS2, source, cancellation);

    /// <summary>
    /// Limits the total size of the large blobs in progress to that of the memory budget. Such a blob is read from its file once for each
    /// batch, so more of them would evict each other from the page cache, and all miss their deadlines.
    /// </summary>
    internal ValueTask<MemoryLease> AdmitAsync(IBlobSource source, CancellationToken cancellationToken) =>
        source.Length <= MaxSmallSourceBytes
            ? new(MemoryLease.None)
            : _largeSources.TakeAsync(Math.Min(source.Length, memory.TotalBytes), MaxAdmissionWait, cancellationToken);

    /// <summary>Prepares a blob in the given encoding.</summary>
    internal async Task<PreparedBlob> PrepareAsync(
        RedStuffParameters parameters, EncodingType type, IBlobSource source, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(parameters);
        ArgumentNullException.ThrowIfNull(source);
        using Activity? trace = WalrusTelemetry.Activities.StartActivity("encode")?.SetTag("walrus.bytes", source.Length);
        SliverBatch? slivers = await TryMakeRoomAsync(parameters, type, source.Length, cancellation).ConfigureAwait(false);
        using MemoryLease? borrowed = slivers is null ? memory.TryTake(_options.BorrowedParityBytes) : null;
        BlobEncoder encoder = new(parameters) { EncodingType = type, MaxParity = _options.ParityBytes + (borrowed?.Bytes ?? 0) };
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
            // Use at least an equal share of all slots. Other work, such as verifying the previous blob, frees its slots long before an
            // encoding ends.
            int threads = Math.Max(work.AvailableThreads, work.Slots / Volatile.Read(ref _encodings));
            EncodingOptions encoding = new() { MaxDegreeOfParallelism = threads, CancellationToken = cancellation };
            if (slivers is null)
                return encoder.ComputeMetadata(source, encoding);
            VerifiedBlobMetadata metadata = encoder.Encode(source, slivers, encoding);
            if (!metadata.HasColumns)
                Known?.AddEncoded(metadata, slivers);
            return metadata;
        }
    }

    /// <summary>Uploads a blob whose metadata is known but that has not been prepared, within the <see cref="Deadline"/>.</summary>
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
    /// Uploads to all nodes concurrently. After a quorum has confirmed, the remaining nodes get a grace period of half the time that the
    /// quorum took. With a <see cref="BlobUploaderOptions.BackgroundTimeout"/>, the call does not wait for them.
    /// </summary>
    /// <param name="blob">The blob, which several threads use until the task completes.</param>
    /// <param name="committee">The nodes that hold the blob.</param>
    /// <param name="persistence">How the blob is registered.</param>
    /// <param name="limit">The maximum time to wait for a quorum of confirmations.</param>
    /// <exception cref="InsufficientConfirmationsException">A quorum became impossible, or did not confirm in time.</exception>
    /// <exception cref="MemoryBudgetException">The wait for memory for the slivers timed out.</exception>
    /// <exception cref="IOException">The source cannot be read.</exception>
    public Task<UploadResult> UploadAsync(
        PreparedBlob blob, CommitteeSnapshot committee, BlobPersistence persistence, TimeSpan limit, CancellationToken cancellation) =>
        RunAsync(blob, committee, CreateJob(blob, committee, persistence, _options), limit, cancellation);

    /// <summary>Uploads a blob, and waits for every node that responds.</summary>
    /// <exception cref="InsufficientConfirmationsException">A quorum became impossible, or did not confirm in time.</exception>
    internal Task<UploadResult> UploadToEveryNodeAsync(
        PreparedBlob blob, CommitteeSnapshot committee, BlobPersistence persistence, TimeSpan limit, CancellationToken cancellationToken) =>
        RunAsync(
            blob, committee, CreateJob(blob, committee, persistence, _options with { AwaitsEveryNode = true }), limit, cancellationToken);

    /// <summary>Uploads a column blob without waiting for a node that is stopped or has stalled, and records such nodes.</summary>
    /// <exception cref="InsufficientConfirmationsException">Too few nodes confirmed the blob.</exception>
    internal Task<UploadResult> UploadOrFailFastAsync(
        PreparedBlob blob, CommitteeSnapshot committee, BlobPersistence persistence, TimeSpan limit, TimeSpan stallTimeout,
        CancellationToken cancellationToken) =>
        FailFastAsync(blob, committee, CreateJob(blob, committee, persistence, FailingFast(stallTimeout)), limit, cancellationToken);

    /// <summary>Whether every member accepts its slivers before the blob is registered.</summary>
    internal bool CanUploadUnregistered(PreparedBlob blob, CommitteeSnapshot committee)
    {
        using UploadJob job = CreateJob(blob, committee, default, _options);
        return blob is { Metadata.HasColumns: true, Slivers: { } slivers }
            && Array.TrueForAll(job.CreateNodeUploads(committee, clients), node => node.TakesUnregistered(slivers));
    }

    /// <summary>Works like <see cref="UploadOrFailFastAsync"/> for a blob for which <see cref="CanUploadUnregistered"/> is true.</summary>
    /// <param name="ticket">The ticket of the transaction that will probably register the blob.</param>
    /// <returns>The upload, or null if this process may no longer sign for every member.</returns>
    internal async Task<UnregisteredUpload?> TryUploadUnregisteredAsync(
        PreparedBlob blob, CommitteeSnapshot committee, ObjectId ticket, TimeSpan stallTimeout, CancellationToken cancellationToken)
    {
        BlobUploaderOptions settings = FailingFast(stallTimeout) with { IsRegistered = false };
        UploadJob job = CreateJob(blob, committee, BlobPersistence.Deletable(ticket), settings);
        BlsSecretKey[] keys = [.. job.Keys.OfType<BlsSecretKey>()];
        if (keys.Length < committee.Members.Length)
        {
            job.Dispose();
            return null;
        }

        UploadResult upload = await FailFastAsync(blob, committee, job, Deadline, cancellationToken).ConfigureAwait(false);
        return new UnregisteredUpload(blob.Metadata.BlobId, committee, upload.Certificate, keys);
    }

    /// <summary>
    /// Names the members that failed an earlier upload and have not returned, if the others are too few for this encoding. Otherwise
    /// returns null.
    /// </summary>
    internal async Task<string?> DescribeAbsentNodesAsync(
        CommitteeSnapshot committee, EncodingType type, TimeSpan probeWait, CancellationToken cancellationToken)
    {
        int spare = committee.Parameters.Shards - committee.Parameters.ShardsToCertify(type);
        CommitteeMember[] suspects = [.. committee.Members.Where(member => clients.For(member).Uploads.HasOutage)];
        if (suspects.Sum(static member => member.Weight) <= spare)
            return null;
        string?[] outages = await Task.WhenAll(
            suspects.Select(member => clients.For(member).Uploads.FindOutageAsync(probeWait, cancellationToken))).ConfigureAwait(false);
        (CommitteeMember Member, string? Cause)[] absent = [.. suspects.Zip(outages).Where(static node => node.Second is not null)];
        IEnumerable<string> names = absent.Select(static node => $"{node.Member.Name} ({node.Cause})");
        return absent.Sum(static node => node.Member.Weight) <= spare
            ? null
            : InsufficientConfirmationsException.DescribeAbsent(committee.Parameters, type, names);
    }

    /// <inheritdoc cref="RollCall.RequireNodesAsync"/>
    internal Task RequireNodesAsync(
        VerifiedBlobMetadata blob, CommitteeSnapshot committee, TimeSpan stallTimeout, CancellationToken cancellationToken) =>
        RollCall.RequireNodesAsync(blob, committee, clients, stallTimeout, time, cancellationToken);

    private BlobUploaderOptions FailingFast(TimeSpan stallTimeout) =>
        _options with { WaitsForStoppedNodes = false, RecoveryWait = FastRecoveryWait, StallTimeout = stallTimeout };

    private async Task<UploadResult> FailFastAsync(
        PreparedBlob blob, CommitteeSnapshot committee, UploadJob job, TimeSpan limit, CancellationToken cancellationToken)
    {
        try
        {
            return await RunAsync(blob, committee, job, limit, cancellationToken).ConfigureAwait(false);
        }
        catch (InsufficientConfirmationsException exception)
        {
            RecordOutages(exception.Nodes);
            throw;
        }
    }

    private void RecordOutages(IEnumerable<NodeUploadResult> nodes)
    {
        foreach (NodeUploadResult node in nodes.Where(static node => node.State == NodeUploadState.Failed))
            clients.For(node.Member).Uploads.RecordOutage(node.Failure!.Message);
    }

    private UploadJob CreateJob(
        PreparedBlob blob, CommitteeSnapshot committee, BlobPersistence persistence, BlobUploaderOptions settings) =>
        new(blob.Metadata, persistence, committee.Epoch, settings, time)
        {
            Keys = clients.FindKeys(committee),
            VerifiesOwnSignature = VerifiesOwnSignatures(),
        };

    private async Task<UploadResult> RunAsync(
        PreparedBlob blob, CommitteeSnapshot committee, UploadJob job, TimeSpan limit, CancellationToken cancellation)
    {
        VerifiedBlobMetadata metadata = blob.Metadata;
        if (metadata.Parameters.Shards != committee.Parameters.Shards)
            throw new ArgumentException(
                $"The blob is encoded for {metadata.Parameters.Shards} shards, the committee has {committee.Parameters.Shards}.",
                nameof(blob));
        cancellation.ThrowIfCancellationRequested();
        using CancellationTokenSource deadline = new(limit < TimeSpan.Zero ? TimeSpan.Zero : limit, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation, deadline.Token);
        long start = time.GetTimestamp();

        // A node that stalls delays only the first blob. It is awaited again once it has confirmed one.
        UploadQuorum quorum = new(committee, job, verifier)
        {
            IsAwaited = member => job.AwaitsEveryNode && !clients.For(committee.Members[member]).Uploads.HasOutage,
            OnFailure = OnNodeFailure,
        };
        // The nodes probably still hold a recently uploaded blob, so query them before sending slivers.
        SliverBatch? atOnce = _certified.Find(metadata.BlobId) is null || !job.Options.IsRegistered ? blob.Slivers : null;
        RunningUpload upload =
            new(job, quorum, atOnce, token => new SharedEncoding(job, blob, memory, _background, work, committee.Members.Length, token));
        bool isInBackground = false;
        try
        {
            upload.Start(committee, clients);
            ConfirmationCertificate certificate = await CertifyAsync(quorum, stop.Token, cancellation).ConfigureAwait(false);
            _certified.GetOrAdd(metadata.BlobId, certificate);
            TimeSpan quorumTime = time.GetElapsedTime(start);
            _quorumTime?.Record(quorumTime.TotalSeconds);
            blob.Slivers?.Lease.EndWorkAfter(quorumTime);
            if (job.AwaitsEveryNode)
                RecordOutages(quorum.Results());
            isInBackground = (!metadata.HasColumns || quorum.LacksMembers) && TryMoveToBackground(upload, blob);
            if (!isInBackground)
                await GraceAsync(upload.Finished, quorumTime, stop.Token).ConfigureAwait(false);
            return new UploadResult(certificate, quorum.Results());
        }
        catch (InsufficientConfirmationsException)
        {
            OnNoQuorum?.Invoke();
            throw;
        }
        finally
        {
            if (!isInBackground)
                await upload.DisposeAsync().ConfigureAwait(false);
        }
    }

    private static async Task<ConfirmationCertificate> CertifyAsync(
        UploadQuorum quorum, CancellationToken deadline, CancellationToken cancellation)
    {
        try
        {
            return await quorum.Certified.WaitAsync(deadline).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return quorum.CertifyWithoutWaiting() ? await quorum.Certified.ConfigureAwait(false) : throw quorum.CreateFailure();
        }
    }

    /// <summary>
    /// Tries to continue an upload in the background. All its slivers must be in memory, because the caller may dispose the blob's source.
    /// </summary>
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

    /// <summary>Allocates memory for all slivers of a blob. Returns null if they are too large, or the memory is not free.</summary>
    private async ValueTask<SliverBatch?> TryMakeRoomAsync(
        RedStuffParameters parameters, EncodingType type, long blobSize, CancellationToken cancellationToken)
    {
        long bytes = SliverBatch.BytesPerPair(parameters, blobSize, type) * parameters.Shards;
        SliverPairIndex[] pairs = [.. Enumerable.Range(0, parameters.Shards).Select(static pair => new SliverPairIndex(pair))];
        return bytes <= _options.OnePassBytes
            && await memory.TryTakeAsync(bytes, _options.MemoryWait, cancellationToken).ConfigureAwait(false) is { } lease
            ? new SliverBatch(parameters, blobSize, pairs, lease, type)
            : null;
    }

    private async Task GraceAsync(Task nodes, TimeSpan quorumTime, CancellationToken stop)
    {
        TimeSpan grace = TimeSpan.FromTicks(Math.Max(quorumTime.Ticks / 2, _options.MinGrace.Ticks));
        await nodes.WaitAsync(grace, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
