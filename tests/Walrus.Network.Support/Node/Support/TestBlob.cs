using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Recovery;
using Walrus.Core.Slivers;
using Walrus.Support.Blobs;

namespace Walrus.Network.Support.Node.Support;

/// <summary>An encoded blob with all its slivers, ready to be uploaded.</summary>
internal sealed class TestBlob
{
    private readonly MemorySliverSink _slivers;

    private TestBlob(VerifiedBlobMetadata metadata, MemorySliverSink slivers) => (Metadata, _slivers) = (metadata, slivers);

    public BlobId Id => Metadata.BlobId;

    public VerifiedBlobMetadata Metadata { get; }

    public byte[] MetadataBytes => BcsFormat.ToBytes(Metadata.Metadata);

    /// <summary>Creates a blob whose content is determined by the seed.</summary>
    public static TestBlob Of(RedStuffParameters parameters, int seed, int length = 5_000)
    {
        byte[] bytes = BytesOf(seed, length);
        MemorySliverSink slivers = new(parameters, bytes.Length);
        return new TestBlob(new BlobEncoder(parameters).Encode(new MemoryBlobSource(bytes), slivers), slivers);
    }

    public static byte[] BytesOf(int seed, int length)
    {
        byte[] bytes = new byte[length];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }

    /// <summary>
    /// Returns the same slivers with metadata that has a wrong root for one primary sliver, as a dishonest writer would upload.
    /// </summary>
    public TestBlob WithWrongRoot(SliverPairIndex pair)
    {
        BlobMetadata honest = Metadata.Metadata;
        ImmutableArray<SliverPairMetadata> pairs = honest.Pairs.SetItem(
            pair.Value, honest.Pairs[pair.Value] with { PrimaryRoot = honest.Pairs[pair.Value].SecondaryRoot });
        BlobMetadata altered = new(honest.EncodingType, honest.UnencodedLength, pairs);
        return new TestBlob(VerifiedBlobMetadata.Verify(altered.ComputeBlobId(), altered, Metadata.Parameters), _slivers);
    }

    public Sliver Sliver(SliverPairIndex pair, Axis axis) => _slivers[pair, axis];

    public byte[] SliverBytes(SliverPairIndex pair, Axis axis) => Sliver(pair, axis).ToBytes();

    /// <summary>Returns enough symbols to decode a sliver, each with a proof from a sliver of the other axis.</summary>
    public ImmutableArray<RecoverySymbol> SymbolsOf(SliverIndex target, Axis axis) =>
    [
        .. Enumerable.Range(0, Metadata.Parameters.SymbolsPerSliver(axis))
            .Select(index => Metadata.Parameters.PairOf(new SliverIndex(index), axis.Orthogonal()))
            .Select(pair => new SliverExpansion(Sliver(pair, axis.Orthogonal()), Metadata.Parameters).RecoverySymbol(target))
            .Select(symbol => new RecoverySymbol(symbol.Symbol, symbol.Proof)),
    ];
}
