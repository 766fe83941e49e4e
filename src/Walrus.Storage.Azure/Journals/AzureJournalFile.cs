using Azure;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using Walrus.Storage.Devices;

namespace Walrus.Storage.Azure.Journals;

/// <summary>Reads a segment's blob by position. Downloads start small for single records, and grow for sequential reads.</summary>
internal sealed class AzureJournalFile(AppendBlobClient blob) : IStorageFile
{
    private const int FirstPieceBytes = 16 << 10;
    private const int PieceBytesMax = 4 << 20;

    private int _pieceBytes;
    private byte[] _piece = [];
    private long _begin;

    public string Name => blob.Name;

    public long Length => throw new NotSupportedException("A blob's length is asked for asynchronously.");

    public async ValueTask<int> ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        if (offset < _begin || offset + buffer.Length > _begin + _piece.Length)
        {
            bool isReadingOn = _piece.Length > 0 && offset >= _begin && offset <= _begin + _piece.Length;
            _pieceBytes = isReadingOn ? Math.Min(_pieceBytes * 4, PieceBytesMax) : FirstPieceBytes;
            // Offset 0 is the segment's header, which is downloaded without read-ahead.
            _piece = await DownloadAsync(offset, offset == 0 ? buffer.Length : Math.Max(buffer.Length, _pieceBytes), cancellationToken);
            _begin = offset;
        }
        int count = (int)Math.Min(buffer.Length, _begin + _piece.Length - offset);
        _piece.AsMemory((int)(offset - _begin), count).CopyTo(buffer);
        return count;
    }

    public ValueTask WriteAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> buffers) => throw ReadOnly();

    public ValueTask SyncAsync() => throw ReadOnly();

    public void BeginSync(long offset, long length) { }

    public void Truncate(long length) => throw ReadOnly();

    public bool TryPunch(long offset, long length) => false;

    public void Uncache(long offset, long length) { }

    public void Dispose() { }

    private static NotSupportedException ReadOnly() => new("A segment's blob is only appended to.");

    private Task<byte[]> DownloadAsync(long offset, int length, CancellationToken cancellationToken) => AzureErrors.QueryAsync(
        blob.Uri,
        async () =>
        {
            try
            {
                var options = new BlobDownloadOptions { Range = new HttpRange(offset, length) };
                return (await blob.DownloadContentAsync(options, cancellationToken)).Value.Content.ToArray();
            }
            catch (RequestFailedException ex) when (ex.Status == 416)
            {
                // The range is past the end of the blob.
                return [];
            }
        },
        cancellationToken);
}
