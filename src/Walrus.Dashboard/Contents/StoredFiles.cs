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
using Walrus.Grains.Epochs;
using Walrus.Grains.Ledger;
using Walrus.Ledger;
using Walrus.Ledger.Queries;

namespace Walrus.Dashboard.Contents;

/// <summary>A blob as lists show it.</summary>
/// <param name="Blob">The blob.</param>
/// <param name="Position">Position of the event that certified it.</param>
/// <param name="Stored">When that was; null when it is longer ago than this process knows.</param>
/// <param name="Files">Names of the files in it; none unless it is a quilt that can be read.</param>
public sealed record StoredFile(BlobView Blob, ulong Position, DateTimeOffset? Stored, ImmutableArray<string> Files);

/// <summary>A page of blobs. Older ones may lie before the position <c>Next</c>.</summary>
internal sealed record StoredPage(IReadOnlyList<StoredFile> Files, ulong? Next);

/// <summary>Lists blobs, the newest first, and finds them by their names and those of the files in them.</summary>
public sealed class StoredFiles(LedgerReplica replica, LedgerBook book, ReadingCommittees committees, BlobReader reader, QuiltFiles quilts)
{
    private const int MaxRemembered = 2000;
    private const int ChunkSize = 200;
    private const int MaxOwners = 16;

    // An open list is read again after every block, and all of the newest blobs may be hidden.
    private const int MaxListed = 2000;

    /// <summary>Blobs that a search looks at.</summary>
    public const int MaxSearched = 20_000;

    // Neither changes; what is forgotten is read again.
    private readonly ConcurrentDictionary<ulong, DateTimeOffset?> _times = new();
    private readonly ConcurrentDictionary<BlobId, ImmutableArray<string>> _files = new();

    /// <summary>Up to <paramref name="count"/> blobs.</summary>
    /// <param name="before">Only those that were certified by an event before this position.</param>
    /// <param name="text">Part of a name, or the beginning of an id; empty for all.</param>
    /// <param name="count">How many.</param>
    /// <param name="cancellation">Ends it.</param>
    public async Task<IReadOnlyList<StoredFile>> ListAsync(ulong before, string text, int count, CancellationToken cancellation) =>
        (await ListPageAsync(before, text, count, hiddenOwners: [], cancellation)).Files;

    /// <summary>The same without the blobs that only <paramref name="hiddenOwners"/> own.</summary>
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

    /// <summary>A hidden blob has no view.</summary>
    private static (CertifiedBlob, BlobView?)[] ReadChunk(LedgerMachine machine, ulong before, int size, HashSet<Address> hiddenOwners) =>
    [
        .. machine.NewestBlobs(before, size)
            .Select(entry => (entry, IsHidden(machine, entry.BlobId, hiddenOwners) ? null : BlobView.Find(machine, entry.BlobId))),
    ];

    private static bool IsHidden(LedgerMachine machine, BlobId blob, HashSet<Address> hiddenOwners) =>
        BlobOwner.Of(machine, blob, MaxOwners) is (var owners, > 0 and <= MaxOwners)
        && owners.All(owner => owner.Account is { } account && hiddenOwners.Contains(account));

    /// <summary>Null if the blob does not match the text.</summary>
    private async Task<StoredFile?> DescribeAsync(BlobView blob, ulong position, string text, CancellationToken cancellationToken)
    {
        ImmutableArray<string> files = blob.Label.Type == FileLabel.Quilt ? await FindFilesAsync(blob.Id, cancellationToken) : [];
        return Matches(blob, files, text) ? new StoredFile(blob, position, await FindTimeAsync(position, cancellationToken), files) : null;
    }

    private static bool Matches(BlobView blob, ImmutableArray<string> files, string text) =>
        blob.Id.ToString().StartsWith(text, StringComparison.Ordinal)
        || files.Append(blob.Label.Name).Any(name => name?.Contains(text, StringComparison.OrdinalIgnoreCase) == true);

    private async Task<ImmutableArray<string>> FindFilesAsync(BlobId quilt, CancellationToken cancellationToken)
    {
        if (_files.TryGetValue(quilt, out ImmutableArray<string> known))
            return known;
        // Viewers do not pay.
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
        catch (Exception refusal)
            when (refusal is BlobUnavailableException or InconsistentBlobException or InvalidQuiltException or MemoryBudgetException)
        {
            // The blob is listed without them; nodes that are down may be back the next time.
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
