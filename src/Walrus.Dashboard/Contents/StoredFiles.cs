using System.Collections.Concurrent;
using System.Collections.Immutable;
using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.Quilts;
using Walrus.Client.Reading;
using Walrus.Client.Text;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;
using Walrus.Dashboard.Explorer;
using Walrus.Dashboard.Views;
using Walrus.Ledger;
using Walrus.Ledger.Queries;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Dashboard.Contents;

/// <summary>A blob as it appears in a list.</summary>
/// <param name="Blob">The blob.</param>
/// <param name="Position">The position of the event that certified the blob.</param>
/// <param name="Stored">The time of certification, or null if this process no longer retains the event.</param>
/// <param name="Files">The names of the blob's files. This is empty unless the blob is a readable quilt.</param>
internal sealed record StoredFile(BlobView Blob, ulong Position, DateTimeOffset? Stored, ImmutableArray<string> Files);

/// <summary>A page of blobs. There may be older blobs before the position <c>Next</c>.</summary>
internal sealed record StoredPage(IReadOnlyList<StoredFile> Files, ulong? Next);

/// <summary>Lists blobs, newest first, and searches them by their names and by the names of their files.</summary>
internal sealed class StoredFiles(
    LedgerReplica replica, LedgerBook book, ReadingCommittees committees, BlobReader reader, QuiltFiles quilts)
{
    private const int MaxRemembered = 2000;
    private const int ChunkSize = 200;
    private const int MaxOwners = 16;

    // The maximum number of blobs to scan for one page. The scan repeats after every block, and could otherwise pass over any number of
    // hidden blobs.
    private const int MaxListed = 2000;

    /// <summary>The maximum number of blobs that a search examines.</summary>
    public const int MaxSearched = 20_000;

    // These caches hold immutable values, so an evicted entry can simply be read again.
    private readonly ConcurrentDictionary<ulong, DateTimeOffset?> _times = new();
    private readonly ConcurrentDictionary<BlobId, ImmutableArray<string>> _files = new();

    /// <summary>Lists up to <paramref name="count"/> blobs.</summary>
    /// <param name="before">Only blobs that were certified before this event position are listed.</param>
    /// <param name="text">Part of a name or the beginning of an id, or an empty string to list all blobs.</param>
    /// <param name="count">The maximum number of blobs.</param>
    public async Task<IReadOnlyList<StoredFile>> ListAsync(ulong before, string text, int count, CancellationToken cancellation) =>
        (await ListPageAsync(before, text, count, hiddenOwners: [], cancellation)).Files;

    /// <summary>Lists a page of blobs, excluding those that are owned only by <paramref name="hiddenOwners"/>.</summary>
    internal async Task<StoredPage> ListPageAsync(
        ulong before, string text, int count, HashSet<Address> hiddenOwners, CancellationToken cancellationToken)
    {
        List<StoredFile> found = [];
        int size = text.Length == 0 && hiddenOwners.Count == 0 ? count : ChunkSize;
        int limit = text.Length == 0 ? MaxListed : MaxSearched;
        for (int searched = 0; searched < limit; searched += size)
        {
            (CertifiedBlob Entry, BlobView? Blob)[] chunk = replica.Read(machine => ReadChunk(machine, before, size, hiddenOwners));
            foreach ((CertifiedBlob entry, BlobView? blob) in chunk)
            {
                if (blob is not null && await DescribeAsync(blob, entry.Position, text, cancellationToken) is { } file)
                    found.Add(file);
                if (found.Count == count)
                    return new StoredPage(found, entry.Position);
            }

            if (chunk.Length < size)
                return new StoredPage(found, Next: null);
            before = chunk[^1].Entry.Position;
        }

        return new StoredPage(found, before);
    }

    /// <summary>Reads the next blobs. The view is null for a hidden blob.</summary>
    private static (CertifiedBlob, BlobView?)[] ReadChunk(LedgerMachine machine, ulong before, int size, HashSet<Address> hiddenOwners) =>
    [
        .. machine.NewestBlobs(before, size)
            .Select(entry => (entry, IsHidden(machine, entry.BlobId, hiddenOwners) ? null : BlobView.Find(machine, entry.BlobId))),
    ];

    private static bool IsHidden(LedgerMachine machine, BlobId blob, HashSet<Address> hiddenOwners) =>
        BlobOwner.Of(machine, blob, MaxOwners) is (var owners, > 0 and <= MaxOwners)
        && owners.All(owner => owner.Account is { } account && hiddenOwners.Contains(account));

    /// <summary>Describes a blob, or returns null if it does not match the search text.</summary>
    private async Task<StoredFile?> DescribeAsync(BlobView blob, ulong position, string text, CancellationToken cancellationToken)
    {
        ImmutableArray<string> files = blob.Names.HasType(FileLabel.Quilt) ? await FindFilesAsync(blob.Id, cancellationToken) : [];
        if (!Matches(blob, files, text) && blob.Names.Copies.FirstOrDefault(copy => Contains(copy.Label.Name, text)) is { } other)
            blob = blob with { Named = other };
        return Matches(blob, files, text) ? new StoredFile(blob, position, await FindTimeAsync(position, cancellationToken), files) : null;
    }

    private static bool Matches(BlobView blob, ImmutableArray<string> files, string text) =>
        blob.Id.ToString().StartsWith(text, StringComparison.Ordinal)
        || files.Append(blob.Label.Name).Any(name => Contains(name, text));

    private static bool Contains(string? name, string text) => name?.Contains(text, StringComparison.OrdinalIgnoreCase) == true;

    private async Task<ImmutableArray<string>> FindFilesAsync(BlobId quilt, CancellationToken cancellationToken)
    {
        if (_files.TryGetValue(quilt, out ImmutableArray<string> known))
            return known;
        // Do not read the quilt if reads have a price, because viewers do not pay.
        if (replica.Read(static machine => machine.Prices.Read) > 0)
            return [];
        if (_files.Count >= MaxRemembered)
            _files.Clear();
        try
        {
            CommitteeSnapshot committee = committees.For(quilt);
            QuiltListing listing = await quilts.ReadIndexAsync(
                await reader.ReadMetadataAsync(quilt, committee, cancellationToken), committee, cancellationToken);
            return _files[quilt] = [.. listing.Index.Patches.Select(static patch => patch.Identifier.Visible())];
        }
        catch (Exception ex)
            when (ex is BlobUnavailableException or InconsistentBlobException or InvalidQuiltException or MemoryBudgetException)
        {
            // List the blob without its files. The failure is not cached, because the nodes may be back next time.
            return [];
        }
    }

    private async Task<DateTimeOffset?> FindTimeAsync(ulong position, CancellationToken cancellationToken)
    {
        if (_times.TryGetValue(position, out DateTimeOffset? known))
            return known;
        if (_times.Count >= MaxRemembered)
            _times.Clear();
        return _times[position] = await book.FindTimeAsync(position, cancellationToken);
    }
}
