using Walrus.Client.Buffers;
using Walrus.Core.Buffers;
using Walrus.Core.Identifiers;

namespace Walrus.Gateway.Collections;

/// <summary>Identifies a piece of a blob by its offset.</summary>
internal readonly record struct PieceKey(BlobId Blob, long Offset);

/// <summary>
/// Caches the most recently used pieces in pooled buffers. Without pooling, evicted arrays would accumulate to many times the cache's size
/// before being collected. Readers receive copies, so a buffer can be reused immediately. This class is thread-safe.
/// </summary>
/// <param name="capacity">The total size of all pieces in bytes. Their buffers can be up to twice as large.</param>
internal sealed class PieceCache(int capacity)
{
    private const int EntryBytes = 256;

    private readonly LruCache<PieceKey, Piece> _pieces = new(capacity, static piece => piece.Release());

    /// <summary>Returns whether the piece is cached, and marks it as recently used.</summary>
    public bool Contains(PieceKey key) => _pieces.Find(key) is not null;

    public void Add(PieceKey key, ReadOnlySpan<byte> bytes)
    {
        if (Contains(key))
            return;
        Piece piece = new(PooledBytes.Copy(bytes));
        if (_pieces.GetOrAdd(key, piece, EntryBytes + bytes.Length) != piece)
            piece.Release();
    }

    /// <summary>Copies as much of a piece as fits. Returns the number of bytes copied, or null if the piece is not cached.</summary>
    public int? TryCopy(PieceKey key, int skipped, Span<byte> destination) => _pieces.Find(key)?.TryCopy(skipped, destination);

    private sealed class Piece(PooledBytes bytes)
    {
        private readonly Lock _gate = new();
        private PooledBytes? _bytes = bytes;

        public int? TryCopy(int skipped, Span<byte> destination)
        {
            lock (_gate)
            {
                if (_bytes is null)
                    return null;
                int count = Math.Min(_bytes.Memory.Length - skipped, destination.Length);
                _bytes.Memory.Span.Slice(skipped, count).CopyTo(destination);
                return count;
            }
        }

        public void Release()
        {
            lock (_gate)
            {
                _bytes?.Dispose();
                _bytes = null;
            }
        }
    }
}
