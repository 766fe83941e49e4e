using System.Security.Cryptography;
using Walrus.Storage.Journals;

namespace Walrus.Storage.Azure.Journals;

/// <summary>
/// Reads and verifies the records of an Azure journal across segments, up to its current end. It can resume after the journal grows.
/// </summary>
internal sealed class AzureJournalWalk : IDisposable
{
    private readonly AzureSegments _segments;
    private AzureJournalFile _file;
    private JournalWalk _walk;

    /// <summary>
    /// Starts at the first record of a segment. If <paramref name="hashes"/> is set, also verifies each segment against the hash in its
    /// successor.
    /// </summary>
    public AzureJournalWalk(AzureSegments segments, AzureSegmentHead head, long number, bool hashes = false)
        : this(segments, head, head.Start(number), new AzureJournalFile(segments.Blob(number)))
    {
        Hash = hashes ? IncrementalHash.CreateHash(HashAlgorithmName.SHA256) : null;
        Hash?.AppendData(head.ToBytes());
    }

    /// <summary>Starts at a point in a segment, using a file that may already have some of its bytes buffered.</summary>
    public AzureJournalWalk(AzureSegments segments, AzureSegmentHead head, JournalPoint start, AzureJournalFile file)
    {
        (_segments, Head, _file) = (segments, head, file);
        _walk = new JournalWalk(_file, head.Header.Seed, start);
    }

    /// <summary>The header of the current segment.</summary>
    public AzureSegmentHead Head { get; private set; }

    /// <summary>The hash of the part of the current segment that has been read.</summary>
    public IncrementalHash? Hash { get; }

    /// <summary>The current read position.</summary>
    public JournalPoint Point => _walk.Point;

    /// <summary>The reason why reading stopped before the end of the segment, or null.</summary>
    public string? Flaw => _walk.Flaw;

    /// <summary>The most recently read record. It is valid until the next read.</summary>
    public ReadOnlyMemory<byte> Record => _walk.Record;

    /// <summary>Reads the next record. Returns false at the head of the journal.</summary>
    /// <exception cref="JournalCorruptedException">A record before the head is damaged or missing.</exception>
    public async ValueTask<bool> NextAsync(CancellationToken cancellationToken)
    {
        while (!await _walk.NextAsync(cancellationToken))
        {
            // Only a sealed segment has a successor, and a seal is read as an invalid record. A segment that ends without an invalid record
            // is therefore the end of the journal.
            if (_walk.Flaw is null)
                return false;
            if (await _segments.FindHeadAsync(Point.Segment + 1, cancellationToken) is not { } next)
                return false;
            // The segment may have grown between the last read and its sealing.
            if (Point.Offset < next.PreviousLength && await _walk.NextAsync(cancellationToken))
                break;
            GoOn(next, Point.Segment + 1);
        }
        Hash?.AppendData(_walk.Raw.Span);
        return true;
    }

    /// <summary>Returns whether a record from a later append follows the invalid record, which proves that it was once durable.</summary>
    public ValueTask<bool> FindLaterAppendAsync(CancellationToken cancellationToken) => _walk.FindLaterAppendAsync(cancellationToken);

    public void Dispose()
    {
        _walk.Dispose();
        _file.Dispose();
        Hash?.Dispose();
    }

    /// <summary>Moves to the next segment, whose header records where this one ends.</summary>
    private void GoOn(AzureSegmentHead next, long number)
    {
        if (Point.Offset < next.PreviousLength)
            throw _segments.Corrupted(Point.Segment, Point.Offset, _walk.Flaw ?? "acknowledged records are missing");
        if (Point.Offset > next.PreviousLength || next.Header.First != Point.Position
            || next.Header.Chain != Point.Chain || next.Header.Journal != Head.Header.Journal)
            throw _segments.Corrupted(number, 0, "the segment does not continue the one before it");
        if (Hash is { } hash && !hash.GetHashAndReset().AsSpan().SequenceEqual(next.PreviousHash))
            throw _segments.Corrupted(number, 0, "the segment before it does not match the hash given here");
        Hash?.AppendData(next.ToBytes());
        _walk.Dispose();
        _file.Dispose();
        _file = new AzureJournalFile(_segments.Blob(number));
        _walk = new JournalWalk(_file, next.Header.Seed, next.Start(number));
        Head = next;
    }
}
