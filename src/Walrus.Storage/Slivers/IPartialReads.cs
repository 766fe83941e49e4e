namespace Walrus.Storage.Slivers;

/// <summary>A sliver store that can read part of a sliver more cheaply than the whole sliver.</summary>
internal interface IPartialReads
{
    /// <summary>
    /// Copies the same byte range from several slivers. The bytes are not verified, because checksums cover whole slivers.
    /// </summary>
    /// <param name="keys">The slivers.</param>
    /// <param name="offset">The offset of the range in each stored sliver.</param>
    /// <param name="targets">One destination buffer for each sliver.</param>
    /// <returns>For each sliver, whether its part was read.</returns>
    ValueTask<bool[]> ReadPartsAsync(
        IReadOnlyList<SliverKey> keys, int offset, IReadOnlyList<Memory<byte>> targets, CancellationToken cancellationToken);
}
