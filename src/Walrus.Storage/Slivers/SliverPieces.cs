using System.Buffers;

namespace Walrus.Storage.Slivers;

/// <summary>Describes evenly spaced byte ranges of equal length in a stored sliver.</summary>
/// <param name="SliverLength">The expected length of the sliver in bytes. A sliver of any other length is not read.</param>
/// <param name="Offset">The offset of the first piece in the stored sliver.</param>
/// <param name="Length">The length of each piece in bytes.</param>
/// <param name="Distance">The number of bytes from the start of one piece to the start of the next.</param>
/// <param name="Count">The number of pieces.</param>
internal readonly record struct SliverPieces(int SliverLength, int Offset, int Length, int Distance, int Count)
{
    /// <summary>The total length of the pieces in bytes.</summary>
    public int TotalLength => Length * Count;

    /// <summary>Reads and verifies the whole sliver, then copies the pieces consecutively into the target.</summary>
    /// <returns>False if the sliver is not stored or has a different length.</returns>
    /// <exception cref="SliverCorruptedException">The sliver is damaged and has been dropped.</exception>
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
