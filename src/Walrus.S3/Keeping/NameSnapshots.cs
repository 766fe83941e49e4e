using System.Security.Cryptography;
using System.Text.Json;
using System.Threading.RateLimiting;
using Walrus.Client.Reading;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Http;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.S3.Extents;
using Walrus.S3.Names;
using Walrus.Storage.Spooling;

namespace Walrus.S3.Keeping;

/// <summary>
/// Saves the database on the network, and brings it back. A snapshot has all rows, or the changes since the one before it. Its blobs form a
/// chain: each has a sealed attribute with its key and its predecessor, so <c>buckets.key</c> and the ledger are enough to restore.
/// </summary>
internal sealed class NameSnapshots(S3Options options, NameDatabase names, BlobAccount account, BlobNetwork network, ContentReader reader, SpoolSpace space)
{
    private const string Attribute = "s3-snapshot";

    // Each increment is a blob to pay for.
    private const int MaxIncrements = 96;

    // Half the grace period, so that the death of a blob is saved by the time it is due to be deleted.
    private static readonly TimeSpan Period = BucketKeeper.GracePeriod / 2;

    private readonly ConcurrencyLimiter _oneAtATime = Limiters.Create(1, waiting: int.MaxValue);
    private readonly Lock _lock = new();
    private (long Failures, Task? Result) _check;

    /// <summary>The attribute's content. <c>Budget</c> is the number of further changes after which a snapshot has all rows again.</summary>
    private sealed record Label(long Number, DateTimeOffset Taken, int Increments, long Budget, byte[]? Previous, byte[]? SealedKey, long Length, bool IsLast);

    private sealed record Link(BlobObject Blob, Label Label);

    /// <summary>
    /// Refuses a database that is older than the newest snapshot, such as the empty one on a new disk. Clients would take their objects for
    /// deleted, and the keepers would delete the blobs.
    /// </summary>
    public Task RequireCurrentAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_check.Result is null or { IsFaulted: true } or { IsCanceled: true } || _check.Failures != names.Failures)
                _check = (names.Failures, Task.Run(() => FindNeededBlobsAsync(CancellationToken.None), CancellationToken.None));
            return _check.Result.WaitAsync(cancellationToken);
        }
    }

    /// <summary>The blobs of the newest snapshot, and of the one that the next increment builds on. They differ only after a crash.</summary>
    public async Task<List<BlobObject>> FindNeededBlobsAsync(CancellationToken cancellationToken)
    {
        // The ledger first: the database counts a snapshot before it is stored.
        Link? newest = await FindNewestAsync(cancellationToken);
        SnapshotState state = await names.ReadAsync(SnapshotState.ReadAsync);
        if (newest?.Label.Number > state.Number)
        {
            lock (_lock)
                _check = default;
            throw S3Exception.ServiceUnavailable(
                $"The S3 database is empty or outdated: the network has a newer snapshot from {newest.Label.Taken:u}. "
                + "Put the right database back, or run 'walrus s3 restore'.");
        }

        return [.. ChainOf(newest?.Blob.Id).Concat(ChainOf(state.Head)).Select(static link => link.Blob).DistinctBy(static blob => blob.Id)];
    }

    public async Task<bool> TakeIfDueAsync(CancellationToken cancellationToken)
    {
        using RateLimitLease turn = await _oneAtATime.AcquireAsync(1, cancellationToken);
        bool isDue = await names.ReadAsync(async db => await SnapshotState.ReadAsync(db) is var state
            && (state.HasChanges || (state.Head is { } head && !account.Holds(head))) && !(db.Now - state.Taken < Period));
        if (isDue)
            await SaveAsync(cancellationToken);
        return isDue;
    }

    public async Task TakeAsync(CancellationToken cancellationToken)
    {
        using RateLimitLease turn = await _oneAtATime.AcquireAsync(1, cancellationToken);
        await SaveAsync(cancellationToken);
    }

    /// <summary>Replaces an outdated database with the newest snapshot, in one transaction.</summary>
    public async Task RestoreAsync(CancellationToken cancellationToken)
    {
        using RateLimitLease turn = await _oneAtATime.AcquireAsync(1, cancellationToken);
        Link newest = await FindNewestAsync(cancellationToken) ?? throw new S3Exception(
            404, "NoSuchSnapshot", $"The account {account.Address} has no snapshot. Check that the server has the original buckets.key.");
        await names.ReadAsync(RequireOutdatedAsync);
        if (ChainOf(newest.Blob.Id) is not { Count: > 0 } chain)
            throw new S3Exception(404, "NoSuchSnapshot", "A part of the newest snapshot has expired or was deleted.");

        await using FileStream file = CreateTemporaryFile();
        foreach ((BlobObject blob, Label label) in chain)
        {
            Extent extent = new(Id: 0, (long)blob.Size, label.SealedKey, Data: null, new BlobLocation(blob.BlobId, Columns: null, blob.End.Value));
            await reader.CopyToAsync(extent, new ByteRange(0, label.Length), bytes => file.WriteAsync(bytes, cancellationToken), cancellationToken);
        }

        file.Position = 0;
        await names.WriteAsync(async db =>
        {
            await RequireOutdatedAsync(db);
            await SnapshotFormat.LoadAsync(db, file);
            await db.ExecuteAsync("UPDATE state SET snapshot_number = $1", newest.Label.Number);
            await RecordAsync(db, newest);
            foreach ((long first, long last) in (await SnapshotState.ReadAsync(db)).ChangeRanges())
                await db.ExecuteAsync("DELETE FROM change WHERE id BETWEEN $1 AND $2", first, last);
        });

        async Task<bool> RequireOutdatedAsync(SqlSession db) => (await SnapshotState.ReadAsync(db)).Number < newest.Label.Number ? true
            : throw new S3Exception(409, "DatabaseIsCurrent", "The database is not older than the newest snapshot. A restore could only lose names, so nothing was changed.");
    }

    /// <summary>Changes are forgotten only by the snapshot with the highest number, so an attempt that crashes or is overtaken loses none.</summary>
    private async Task SaveAsync(CancellationToken cancellationToken)
    {
        await FindNeededBlobsAsync(cancellationToken);
        long number = await names.WriteAsync(static db => db.NumberAsync("UPDATE state SET snapshot_number = snapshot_number + 1 RETURNING snapshot_number"));
        await using FileStream file = CreateTemporaryFile();
        (SnapshotState saved, Label label) = await names.ReadAsync(async db =>
        {
            SnapshotState state = await SnapshotState.ReadAsync(db);
            Link? basis = ChainOf(state.Head) is [.., Link last] && last.Label.Budget > state.Changes && last.Label.Increments < MaxIncrements ? last : null;
            long rows = await SnapshotFormat.SaveAsync(db, file, onlyChanges: basis is not null);
            return (state, new Label(
                number, db.Now, basis?.Label.Increments + 1 ?? 0, basis?.Label.Budget - state.Changes ?? rows / 2,
                basis is null ? null : BcsFormat.ToBytes(basis.Blob.Id), SealedKey: null, Length: 0, IsLast: false));
        });

        file.Position = 0;
        Link head = await StoreLinkAsync(file, label, cancellationToken);
        while (!head.Label.IsLast)
            head = await StoreLinkAsync(file, label with { Previous = BcsFormat.ToBytes(head.Blob.Id) }, cancellationToken);

        await names.WriteAsync(db => RecordAsync(db, head));
        foreach ((long first, long last) in saved.ChangeRanges())
            await names.WriteAsync(db => db.ExecuteAsync("DELETE FROM change WHERE id BETWEEN $1 AND $2 AND $3 = (SELECT snapshot_number FROM state)", first, last, number));
    }

    private static Task<int> RecordAsync(SqlSession db, Link head) => db.ExecuteAsync(
        "UPDATE state SET snapshot_head = $2, snapshot_time = $3 WHERE snapshot_number = $1", head.Label.Number, head.Blob.Id, head.Label.Taken);

    /// <summary>Stores the next bytes of the file as one blob, and labels it.</summary>
    private async Task<Link> StoreLinkAsync(FileStream file, Label label, CancellationToken cancellationToken)
    {
        await using ExtentBuffer buffer = new(space, options.Key);
        byte[] frame = new byte[FrameCipher.FrameBytes];
        while (buffer.Length < network.ExtentBytes && file.Position < file.Length)
            await buffer.WriteAsync(frame.AsMemory(0, await file.ReadAtLeastAsync(frame, frame.Length, throwOnEndOfStream: false, cancellationToken)));

        label = label with { SealedKey = (await buffer.CloseAsync()).SealedKey, Length = buffer.Length, IsLast = file.Position == file.Length };
        BlobObject blob = (await network.StoreAsync([buffer.Bytes], cancellationToken))[0].Blob;
        string value = Convert.ToBase64String(options.Key.Seal(PurposeOf(blob), JsonSerializer.SerializeToUtf8Bytes(label)));
        await account.SubmitAsync([new SetAttribute(blob.Id, Attribute, value)], cancellationToken);
        return new Link(blob, label);
    }

    private async Task<Link?> FindNewestAsync(CancellationToken cancellationToken)
    {
        await account.CatchUpAsync(cancellationToken);
        return account.ListBlobs().SelectMany(static page => page).Select(ReadLink).Where(static link => link?.Label.IsLast == true).MaxBy(static link => link!.Label.Number);
    }

    /// <summary>The links up to a head, oldest first; none if one is missing.</summary>
    private List<Link> ChainOf(ObjectId? head)
    {
        Stack<Link> chain = [];
        while (head is { } id)
        {
            if (ReadLink(account.Find(id)) is not { } link)
                return [];
            chain.Push(link);
            head = link.Label.Previous is { } previous ? BcsFormat.FromBytes<ObjectId>(previous) : null;
        }

        return [.. chain];
    }

    private Link? ReadLink(BlobObject? blob)
    {
        if (blob?.Attributes?.Find(Attribute) is not { } value || !account.Holds(blob.Id))
            return null;

        try
        {
            return new Link(blob, JsonSerializer.Deserialize<Label>(options.Key.Open(PurposeOf(blob), Convert.FromBase64String(value)))!);
        }
        catch (Exception forged) when (forged is CryptographicException or FormatException)
        {
            // Any account can send this one a blob object with any attributes.
            return null;
        }
    }

    private static string PurposeOf(BlobObject blob) => $"snapshot {blob.Id}";

    private FileStream CreateTemporaryFile()
    {
        FileStreamOptions settings = new() { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, Options = FileOptions.DeleteOnClose };
        if (!OperatingSystem.IsWindows())
            settings.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        return new FileStream(Path.Combine(Directory.CreateDirectory(space.Folder).FullName, Path.GetRandomFileName()), settings);
    }
}

/// <summary>The database's record of its snapshots: the last number that it gave out, the last one that succeeded, and the changes since then.</summary>
internal sealed record SnapshotState(long Number, ObjectId? Head, DateTimeOffset? Taken, long FirstChange, long LastChange)
{
    private const int ChangesPerStatement = 50_000;

    public long Changes => LastChange - FirstChange + 1;

    public bool HasChanges => Changes > 0;

    public static async Task<SnapshotState> ReadAsync(SqlSession db) => (await db.QueryAsync(
        "SELECT snapshot_number, snapshot_head, snapshot_time, coalesce((SELECT min(id) FROM change), 1), coalesce((SELECT max(id) FROM change), 0) FROM state",
        static row => new SnapshotState(
            row.GetInt64(0), row.IsDBNull(1) ? null : row.GetObjectId(1), row.IsDBNull(2) ? null : row.GetTime(2), row.GetInt64(3), row.GetInt64(4)))).Single();

    /// <summary>The changes in portions that keep no store waiting for long.</summary>
    public IEnumerable<(long First, long Last)> ChangeRanges()
    {
        for (long first = FirstChange; first <= LastChange; first += ChangesPerStatement)
            yield return (first, Math.Min(first + ChangesPerStatement - 1, LastChange));
    }
}
