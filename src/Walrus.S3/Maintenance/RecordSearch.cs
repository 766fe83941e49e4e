using System.Security.Cryptography;
using System.Text.Json;
using Walrus.Client.Reading;
using Walrus.Core;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;
using Walrus.Runtime.Http;
using Walrus.S3.Content;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance;

/// <summary>A lock record whose blobs all exist. <c>Placements</c> has one entry for each of its extents.</summary>
internal sealed record FoundVersion(LockRecord Record, Placement[] Placements);

/// <summary>
/// Searches the network for the versions that a key has locked. An attacker who steals the key can also seal records, but only after the
/// theft. The earliest record of a version therefore wins, and a later record can only extend its date.
/// </summary>
internal sealed class RecordSearch(
    BlobNetwork network, PermanentBlobs permanent, LockTerms terms, RecordHistory history, MasterKey key, DateTimeOffset now)
{
    private const int QuiltsAtOnce = 8;

    private readonly OrderedDictionary<(string Bucket, string Key, long Id, string? Version), Candidate> _versions = [];

    private sealed record Quilt(BlobId Id, DateTimeOffset Certified)
    {
        public QuiltIndex? Index { get; init; }

        /// <summary>The quilt's records, with null for each invalid record.</summary>
        public LockRecord?[] Records { get; init; } = [];

        public string? Failure { get; init; }
    }

    /// <summary>The earliest record of a version, with the latest date. The placements are null if some of its bytes are gone.</summary>
    private sealed record Candidate(LockRecord Record, Placement[]? Placements);

    /// <summary>The certification times of records that are invalid or contradict an earlier record.</summary>
    public List<DateTimeOffset> Forgeries { get; } = [];

    /// <summary>The quilts and versions that cannot be read.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>Returns the versions that were locked at the given time, or are now, in the order of their first records.</summary>
    public async Task<List<FoundVersion>> FindAsync(
        IEnumerable<(BlobId Id, DateTimeOffset Certified)> quiltsInOrder, DateTimeOffset? before, CancellationToken cancellationToken)
    {
        Problems.AddRange(history.Unsigned.Select(static height => $"The evidence of locks from block {height} has been altered."));
        IEnumerable<Quilt> wanted =
            from quilt in quiltsInOrder
            where !(quilt.Certified >= before) && permanent.Find(quilt.Id) is not null
            select new Quilt(quilt.Id, quilt.Certified);
        foreach (Quilt[] some in wanted.Chunk(QuiltsAtOnce))
            Array.ForEach(await Task.WhenAll(some.Select(quilt => ReadAsync(quilt, cancellationToken))), Note);

        DateTimeOffset moment = before < now ? before.Value : now;
        Candidate[] locked =
        [
            .. _versions.Values.Where(version => version.Record.Until > moment)
                .DistinctBy(static version => (version.Record.BucketName, version.Record.Key, version.Record.Version)),
        ];
        Problems.AddRange(
            from version in locked
            where version.Placements is null
            select $"{version.Record.BucketName}/{version.Record.Key}: the network no longer has all of its blobs.");
        return locked.Where(static version => version.Placements is not null)
            .Select(static version => new FoundVersion(version.Record, version.Placements!)).ToList();
    }

    private async Task<Quilt> ReadAsync(Quilt quilt, CancellationToken cancellationToken)
    {
        try
        {
            (QuiltIndex index, byte[] file) = await network.ReadFileAsync(quilt.Id, LockRecord.FileName, cancellationToken);
            return quilt with { Index = index, Records = LockRecord.Open(key, file) };
        }
        catch (Exception ex) when (ex is ProtocolException or InvalidDataException or CryptographicException or JsonException)
        {
            return quilt with { Records = [null] };
        }
        catch (Exception ex) when (ex is BlobUnavailableException or RefusalException)
        {
            return quilt with { Failure = ex.Message };
        }
    }

    private void Note(Quilt quilt)
    {
        if (quilt.Failure is { } failure)
            Problems.Add($"The records of {quilt.Certified:u} in the blob {quilt.Id} cannot be read: {failure}");

        foreach (LockRecord? record in quilt.Records)
        {
            if (record?.IsWellFormed(now) != true || !TryAdd(record, quilt))
                Forgeries.Add(quilt.Certified);
        }
    }

    /// <summary>Adds a record to the candidates. Returns false if it contradicts an earlier record.</summary>
    private bool TryAdd(LockRecord record, Quilt quilt)
    {
        (string, string, long, string?) name = (record.BucketName, record.Key, record.Id, record.Version);
        if (!_versions.TryGetValue(name, out Candidate? earlier))
            return _versions.TryAdd(name, new Candidate(record, Locate(record, quilt)));
        if (!earlier.Record.HasSameContent(record))
            return false;

        // If a lock was recorded twice, for example after a crash, the blobs of its first record may have expired.
        Candidate best = earlier.Placements is null ? new Candidate(record, Locate(record, quilt)) : earlier;
        DateTimeOffset until = record.Until > earlier.Record.Until ? record.Until : earlier.Record.Until;
        _versions[name] = best with { Record = best.Record with { Until = until } };
        return true;
    }

    private Placement[]? Locate(LockRecord record, Quilt quilt)
    {
        Placement[] placements =
            [.. record.Extents.Select(extent => Locate(extent, quilt, terms.EpochAfter(record.Until))).OfType<Placement>()];
        return placements.Length == record.Extents.Length ? placements : null;
    }

    private Placement? Locate(RecordedExtent extent, Quilt quilt, long lockedEpoch)
    {
        BlobId blob = quilt.Id;
        QuiltColumns? columns = extent.Columns is [int start, int end] ? new QuiltColumns(new(start), new(end)) : null;
        bool isNamed = extent.Blob is null
            ? (columns = quilt.Index!.Find($"{extent.Id}")?.Columns) is not null
            : BlobId.TryParse(extent.Blob, out blob);
        return isNamed && history.Registered.TryGetValue(blob, out long size) && extent.Length <= size && size <= network.MaxBlobBytes
            ? permanent.Place(blob, size, lockedEpoch)?.At(columns)
            : null;
    }
}
