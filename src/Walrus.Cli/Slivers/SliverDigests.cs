using System.Security.Cryptography;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Cli.Slivers;

/// <summary>SHA-256 digests of all slivers of a blob, for comparing two implementations.</summary>
/// <param name="AllPrimaryData">The digest of the primary slivers' data, in index order.</param>
/// <param name="AllSecondaryData">The digest of the secondary slivers' data, in index order.</param>
/// <param name="AllPairsBcs">The digest of the BCS encoding of each pair's primary and secondary sliver.</param>
internal sealed record SliverDigests(string AllPrimaryData, string AllSecondaryData, string AllPairsBcs)
{
    // Slivers are produced in batches of this size. A blob whose slivers exceed one batch is encoded multiple times.
    private const long BatchBytes = 128L << 20;

    /// <summary>
    /// Computes the digests by encoding the blob without its Merkle hashes, about <paramref name="batchBytes"/> of slivers at a time.
    /// </summary>
    public static SliverDigests Compute(BlobEncoder encoder, IBlobSource source, EncodingOptions options, long batchBytes = BatchBytes)
    {
        RedStuffParameters parameters = encoder.Parameters;
        long pairBytes =
            parameters.SliverLength(Axis.Primary, source.Length) + (long)parameters.SliverLength(Axis.Secondary, source.Length);
        int pairs = (int)Math.Clamp(batchBytes / pairBytes, 1, parameters.Shards);
        SliverFileBatch batch = new(parameters, source.Length, pairs);
        int[] starts = [.. Enumerable.Range(0, (parameters.Shards + pairs - 1) / pairs).Select(i => i * pairs)];
        using PairDigests digests = new(parameters, source.Length);
        foreach (int first in starts)
        {
            batch.Load(encoder, source, first, Math.Min(first + pairs, parameters.Shards), options);
            digests.AppendPairs(batch);
        }

        // Process the batches in reverse, because secondary slivers are numbered from the last pair. The last batch is still loaded.
        foreach (int first in starts.Reverse())
        {
            if (batch.Pairs.Start.Value != first)
                batch.Load(encoder, source, first, first + pairs, options);
            digests.AppendSecondary(batch);
        }

        return digests.Finish();
    }

    private sealed class PairDigests(RedStuffParameters parameters, long blobSize) : IDisposable
    {
        private readonly IncrementalHash _primary = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        private readonly IncrementalHash _secondary = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        private readonly IncrementalHash _pairs = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        private readonly int _symbolSize = parameters.SymbolSize(blobSize);

        public void AppendPairs(SliverFileBatch batch)
        {
            for (int p = batch.Pairs.Start.Value; p < batch.Pairs.End.Value; p++)
            {
                SliverPairIndex pair = new(p);
                _primary.AppendData(batch.Data(pair, Axis.Primary));
                AppendBcs(batch, pair, Axis.Primary);
                AppendBcs(batch, pair, Axis.Secondary);
            }
        }

        public void AppendSecondary(SliverFileBatch batch)
        {
            for (int p = batch.Pairs.End.Value - 1; p >= batch.Pairs.Start.Value; p--)
                _secondary.AppendData(batch.Data(new SliverPairIndex(p), Axis.Secondary));
        }

        public SliverDigests Finish() => new(Hex(_primary), Hex(_secondary), Hex(_pairs));

        /// <inheritdoc/>
        public void Dispose()
        {
            _primary.Dispose();
            _secondary.Dispose();
            _pairs.Dispose();
        }

        private static string Hex(IncrementalHash hash) => Convert.ToHexStringLower(hash.GetHashAndReset());

        private void AppendBcs(SliverFileBatch batch, SliverPairIndex pair, Axis axis)
        {
            byte[] data = batch.Data(pair, axis);
            _pairs.AppendData(SliverFormat.Header(data.Length));
            _pairs.AppendData(data);
            _pairs.AppendData(SliverFormat.Trailer(_symbolSize, parameters.SliverOf(pair, axis)));
        }
    }
}

/// <summary>
/// A reusable buffer for the slivers of a range of pairs. It allows processing all slivers of a blob in order without holding them all in
/// memory.
/// </summary>
internal sealed class SliverFileBatch : ISliverSink
{
    private readonly byte[][] _primary;
    private readonly byte[][] _secondary;

    public SliverFileBatch(RedStuffParameters parameters, long blobSize, int pairs)
    {
        _primary = [.. Enumerable.Range(0, pairs).Select(_ => NewSliver(Axis.Primary))];
        _secondary = [.. Enumerable.Range(0, pairs).Select(_ => NewSliver(Axis.Secondary))];

        byte[] NewSliver(Axis axis) => GC.AllocateUninitializedArray<byte>(parameters.SliverLength(axis, blobSize));
    }

    /// <summary>The pairs whose slivers are currently loaded.</summary>
    public Range Pairs { get; private set; }

    /// <summary>Encodes the slivers of the pairs from <paramref name="first"/> (inclusive) to <paramref name="end"/> (exclusive).</summary>
    public void Load(BlobEncoder encoder, IBlobSource source, int first, int end, EncodingOptions options)
    {
        Pairs = first..end;
        encoder.EncodeSlivers(source, Enumerable.Range(first, end - first).Select(p => new SliverPairIndex(p)), this, options);
    }

    /// <inheritdoc/>
    public void Write(SliverPairIndex pair, Axis axis, int offset, ReadOnlySpan<byte> bytes) =>
        bytes.CopyTo(Data(pair, axis).AsSpan(offset));

    /// <summary>Returns the data of a sliver whose pair is currently loaded.</summary>
    public byte[] Data(SliverPairIndex pair, Axis axis) =>
        (axis == Axis.Primary ? _primary : _secondary)[pair.Value - Pairs.Start.Value];
}
