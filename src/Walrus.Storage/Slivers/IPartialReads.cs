namespace Walrus.Storage.Slivers;

/// <summary>A sliver store for which a part of a sliver costs less than the whole.</summary>
public interface IPartialReads
{
    /// <summary>
    /// Copies the same part of several slivers. The parts are not verified, because a checksum is that of a whole sliver.
    /// </summary>
    /// <param name="keys">The slivers.</param>
    /// <param name="offset">Where the part begins in the bytes that are kept of each.</param>
    /// <param name="targets">Room for each part.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>For each sliver, whether its part was read.</returns>
    ValueTask<bool[]> ReadPartsAsync(
        IReadOnlyList<SliverKey> keys, int offset, IReadOnlyList<Memory<byte>> targets, CancellationToken cancellationToken);
}
