using Walrus.Client.Buffers;
using Walrus.Core.Buffers;
using Walrus.Core.Identifiers;

namespace Walrus.Gateway.Collections;

/// <summary>A piece of a blob, by its first byte.</summary>
internal readonly record struct PieceKey(BlobId Blob, long Offset);

/// <summary>
/// Keeps the pieces that were used last, in pooled buffers. The garbage collector would let evicted arrays pile up to many times the
/// cache's size. Readers get copies, so a buffer can be reused at once. Safe for concurrent use.
/// </summary>
/// <param name="capacity">The bytes of all pieces together. Their buffers are up to twice as large.</param>
internal sealed class PieceCache(int capacity)
{
    private const int EntryBytes = 256;

    private readonly LruCache<PieceKey, Piece> _pieces = new(capacity, static piece => piece.Release());

    /// <summary>Whether the piece is here. That counts as a use.</summary>
    public bool Contains(PieceKey key) => _pieces.Find(key) is not null;

    public void Add(PieceKey key, ReadOnlySpan<byte> bytes)
    {
        if (Contains(key))
            return;
        Piece piece = new(PooledBytes.Copy(bytes));
        if (_pieces.GetOrAdd(key, piece, EntryBytes + bytes.Length) != piece)
            piece.Release();
    }

    /// <summary>Copies as much of a piece as fits, and returns the number of bytes. Null if the piece is not here.</summary>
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
