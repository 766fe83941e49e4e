using System.Buffers;

namespace Walrus.Storage.Slivers;

/// <summary>Pieces of a stored sliver, all of one length and as far from each other.</summary>
/// <param name="SliverLength">Bytes of the sliver; one of another length has no such pieces.</param>
/// <param name="Offset">Where the first begins in the bytes that are kept.</param>
/// <param name="Length">Bytes of each.</param>
/// <param name="Distance">Bytes from the start of one to the next.</param>
/// <param name="Count">How many.</param>
public readonly record struct SliverPieces(int SliverLength, int Offset, int Length, int Distance, int Count)
{
    /// <summary>Bytes of all pieces.</summary>
    public int TotalLength => Length * Count;

    /// <summary>Copies them, one after another, out of a sliver that is read whole, and so verified.</summary>
    /// <returns>False when the sliver is not held, or has another length.</returns>
    /// <exception cref="SliverCorruptedException">It was held, but is damaged; it has been dropped.</exception>
    internal async ValueTask<bool> ReadFromWholeAsync(
        ISliverStore store, SliverKey key, Memory<byte> target, CancellationToken cancellationToken)
    {
        using IMemoryOwner<byte>? sliver = await store.ReadSliverAsync(key, cancellationToken);
        if (sliver?.Memory.Length != SliverLength)
            return false;
        Gather(sliver.Memory.Span, target.Span);
        return true;
    }

    internal void Gather(ReadOnlySpan<byte> sliver, Span<byte> target)
    {
        for (int i = 0; i < Count; i++)
            sliver.Slice(Offset + i * Distance, Length).CopyTo(target[(i * Length)..]);
    }
}
