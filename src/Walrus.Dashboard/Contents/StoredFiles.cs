using System.Collections.Concurrent;
using System.Collections.Immutable;
using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.Quilts;
using Walrus.Client.Reading;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;
using Walrus.Dashboard.Explorer;
using Walrus.Dashboard.Views;
using Walrus.Grains.Epochs;
using Walrus.Grains.Ledger;
using Walrus.Ledger.Queries;

namespace Walrus.Dashboard.Contents;

/// <summary>A blob as lists show it.</summary>
/// <param name="Blob">The blob.</param>
/// <param name="Position">Position of the event that certified it.</param>
/// <param name="Stored">When that was; null when it is longer ago than this process knows.</param>
/// <param name="Files">Names of the files in it; none unless it is a quilt that can be read.</param>
public sealed record StoredFile(BlobView Blob, ulong Position, DateTimeOffset? Stored, ImmutableArray<string> Files);

/// <summary>Lists blobs, the newest first, and finds them by their names and those of the files in them.</summary>
public sealed class StoredFiles(LedgerReplica replica, LedgerBook book, ReadingCommittees committees, BlobReader reader, QuiltFiles quilts)
{
    private const int MaxRemembered = 2000;
    private const int ChunkSize = 200;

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
    public async Task<IReadOnlyList<StoredFile>> ListAsync(ulong before, string text, int count, CancellationToken cancellation)
    {
        List<StoredFile> found = [];
        for (int searched = 0; found.Count < count && searched < MaxSearched;)
        {
            int size = text.Length == 0 ? count : ChunkSize;
            (CertifiedBlob Entry, BlobView Blob)[] chunk = replica.Read(
                machine => machine.NewestBlobs(before, size).Select(entry => (entry, BlobView.Find(machine, entry.BlobId)!)).ToArray());
            foreach ((CertifiedBlob entry, BlobView blob) in chunk)
            {
                ImmutableArray<string> files = blob.Label.Type == FileLabel.Quilt ? await FindFilesAsync(blob.Id, cancellation) : [];
                if (found.Count < count && Matches(blob, files, text))
                    found.Add(new StoredFile(blob, entry.Position, await FindTimeAsync(entry.Position, cancellation), files));
            }

            if (chunk.Length < size)
                break;
            searched += size;
            before = chunk[^1].Entry.Position;
        }

        return found;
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
            return _files[quilt] = [.. listing.Index.Patches.Select(static patch => patch.Identifier)];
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
