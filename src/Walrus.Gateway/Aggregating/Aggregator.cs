using Walrus.Client.Committees;
using Walrus.Client.Http;
using Walrus.Client.Quilts;
using Walrus.Client.Reading;
using Walrus.Client.StorageNodes;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Quilts;
using Walrus.Gateway.Http;
using Walrus.Ledger.Objects;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Aggregating;

/// <summary>Reads blobs. A read checks that the blob is certified, then fetches its metadata, and then fetches its slivers.</summary>
internal sealed class Aggregator(
    LedgerReplica replica, ReadingCommittees committees, BlobReader reader, QuiltFiles quilts,
    ReadPause pause, RequestEvidence evidence, Blocklist? blocked)
{
    /// <summary>The size of the largest blob that may be read, or null if there is no limit.</summary>
    public long? MaxBlobSize { get; init; }

    public bool SkipsRoots { get; private init; }

    /// <summary>
    /// Returns an aggregator that skips verification and may return incorrect bytes. Use it only for self-authenticating content.
    /// </summary>
    public Aggregator WithoutVerification() =>
        new(replica, committees, reader, quilts, pause, evidence, blocked) { MaxBlobSize = MaxBlobSize, SkipsRoots = true };

    public Aggregator WithoutSizeLimit() =>
        new(replica, committees, reader, quilts, pause, evidence, blocked) { SkipsRoots = SkipsRoots };

    /// <summary>
    /// Returns an aggregator that ignores the operator's blocklist and size limit, for data that is not served to clients.
    /// </summary>
    public Aggregator Unfiltered() => new(replica, committees, reader, quilts, pause, evidence, blocked: null);

    /// <summary>Throws unless the blob is certified.</summary>
    /// <exception cref="RefusalException">The blob is not certified, or is blocked.</exception>
    /// <exception cref="LedgerBehindException">The replica is too far behind to know the blob's status.</exception>
    public async ValueTask RequireCertifiedAsync(BlobId blob, CancellationToken cancellationToken)
    {
        await replica.RequireRecentAsync(cancellationToken);
        if (IsCertified(blob))
            return;
        await replica.RequireCaughtUpAsync(cancellationToken);
        if (!IsCertified(blob))
            throw Refusals.BlobNotFound($"the blob {blob} is unknown, expired, not certified or invalid");
    }

    /// <summary>Fetches the metadata of a certified blob.</summary>
    /// <exception cref="RefusalException">The blob is not certified, is blocked, or exceeds this gateway's size limit.</exception>
    /// <exception cref="LedgerBehindException">The replica is too far behind to know the blob's status.</exception>
    /// <exception cref="BlobUnavailableException">No node returned valid metadata.</exception>
    public async Task<VerifiedBlobMetadata> FindAsync(BlobId blob, CancellationToken cancellationToken)
    {
        await RequireCertifiedAsync(blob, cancellationToken);
        VerifiedBlobMetadata metadata = await QueryAsync(blob, nodes => reader.ReadMetadataAsync(blob, nodes, cancellationToken));
        return MaxBlobSize is { } most && metadata.UnencodedLength > most
            ? throw new RefusalException(
                ErrorStatus.SizeExceeded, "BLOB_TOO_LARGE",
                $"the blob has {metadata.UnencodedLength} bytes; this gateway reads blobs of up to {most}")
            : metadata;
    }

    /// <summary>Returns the blob object, whether or not it is shared, or null if it does not exist.</summary>
    /// <exception cref="LedgerBehindException">The replica is too far behind to know whether the object exists.</exception>
    public async ValueTask<BlobObject?> FindObjectAsync(ObjectId id, CancellationToken cancellationToken)
    {
        if (blocked?.Contains(id.Bytes) == true)
            throw Refusals.Blocked(id);
        await replica.RequireRecentAsync(cancellationToken);
        if (FindObject(id) is { } known)
            return known;
        await replica.RequireCaughtUpAsync(cancellationToken);
        return FindObject(id);
    }

    /// <summary>
    /// Waits for a storage challenge to end. Cached reads must wait too, because they could help a node pass the challenge.
    /// </summary>
    /// <exception cref="ReadsPausedException">The challenge lasts more than ten seconds.</exception>
    public ValueTask WaitForChallengeAsync(BlobId blob, CancellationToken cancellationToken) => pause.WaitAsync(blob, cancellationToken);

    /// <summary>Starts reading a blob, or a range of it.</summary>
    /// <exception cref="ReadsPausedException">A storage challenge blocks the read for more than ten seconds.</exception>
    public async Task<BlobRead> OpenAsync(
        VerifiedBlobMetadata metadata, ByteRange? part, ConsistencyCheck check, CancellationToken cancellationToken)
    {
        await pause.WaitAsync(metadata.BlobId, cancellationToken);
        return await QueryAsync(metadata.BlobId, nodes => reader.OpenAsync(metadata, nodes, part, check, SkipsRoots, cancellationToken));
    }

    /// <summary>Lists the files of a quilt.</summary>
    /// <exception cref="InvalidQuiltException">The blob is not a quilt.</exception>
    /// <exception cref="ReadsPausedException">A storage challenge blocks the read for more than ten seconds.</exception>
    public async Task<QuiltListing> ListAsync(VerifiedBlobMetadata metadata, CancellationToken cancellationToken)
    {
        await pause.WaitAsync(metadata.BlobId, cancellationToken);
        return await QueryAsync(metadata.BlobId, nodes => quilts.ReadIndexAsync(metadata, nodes, cancellationToken));
    }

    /// <summary>Returns the position of the named file in a quilt, or null if there is no such file.</summary>
    /// <exception cref="InvalidQuiltException">The blob is not a quilt.</exception>
    /// <exception cref="ReadsPausedException">A storage challenge blocks the read for more than ten seconds.</exception>
    public async Task<QuiltPatch?> FindFileAsync(VerifiedBlobMetadata metadata, string identifier, CancellationToken cancellationToken)
    {
        await pause.WaitAsync(metadata.BlobId, cancellationToken);
        return await QueryAsync(metadata.BlobId, nodes => quilts.FindAsync(metadata, nodes, identifier, cancellationToken));
    }

    /// <summary>
    /// Starts reading the file in the given columns of a quilt. For a partial read, the caller selects the range afterwards.
    /// </summary>
    /// <exception cref="InvalidQuiltException">The columns do not contain a file.</exception>
    /// <exception cref="ReadsPausedException">A storage challenge blocks the read for more than ten seconds.</exception>
    public async Task<QuiltFileRead> OpenFileAsync(
        VerifiedBlobMetadata metadata, QuiltColumns columns, bool isPart, CancellationToken cancellationToken)
    {
        await pause.WaitAsync(metadata.BlobId, cancellationToken);
        return await QueryAsync(
            metadata.BlobId, nodes => quilts.OpenAsync(metadata, nodes, columns, isPart, SkipsRoots, cancellationToken));
    }

    private async Task<T> QueryAsync<T>(BlobId blob, Func<CommitteeSnapshot, Task<T>> ask)
    {
        CommitteeSnapshot committee = committees.For(blob);
        try
        {
            return await ask(committee);
        }
        catch (BlobUnavailableException ex) when (IsBlocked(ex, committee))
        {
            throw Refusals.Blocked(blob);
        }
        catch (BlobUnavailableException)
        {
            evidence.NoteFailedRequest();
            throw;
        }
    }

    /// <summary>Returns whether enough nodes have blocked the blob that at least one of them must be honest.</summary>
    private static bool IsBlocked(BlobUnavailableException refused, CommitteeSnapshot committee)
    {
        HashSet<Uri> blocking = [.. refused.NodesRefusing(StorageNodeReason.ForbiddenBlob)];
        return ShardWeights.HasOneCorrect(
            committee.Members.Where(member => blocking.Contains(member.Url)).Sum(static member => member.Weight),
            committee.Parameters.Shards);
    }

    private bool IsCertified(BlobId blob)
    {
        if (blocked?.Contains(blob) == true)
            throw Refusals.Blocked(blob);
        return replica.Read(
            machine => machine.FindBlob(blob) is { Denied: not null } ? throw Refusals.Blocked(blob) : machine.IsCertified(blob));
    }

    private BlobObject? FindObject(ObjectId id) => replica.Read(machine => machine.FindBlobObject(id));
}
