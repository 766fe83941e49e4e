using System.Security.Cryptography;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Storage.Slivers;
using Walrus.Support.Blobs;

namespace Walrus.Benchmarks.Aged;

/// <summary>A tiny blob whose key and content are derived from its number.</summary>
internal sealed class AgedBlob
{
    public const int Length = SHA256.HashSizeInBytes;

    public static readonly RedStuffParameters Parameters = new(AgedNetwork.Shards);

    private static readonly BlobEncoder Encoder = new(Parameters);

    private readonly MemorySliverSink _slivers = new(Parameters, Length);

    public AgedBlob(int number)
    {
        Number = number;
        Metadata = Encoder.Encode(new MemoryBlobSource(ContentOf(number)), _slivers);
    }

    public int Number { get; }

    public VerifiedBlobMetadata Metadata { get; }

    public BlobId Id => Metadata.BlobId;

    /// <summary>The id of the blob object, which is set when the blob is registered.</summary>
    public ObjectId Object { get; set; }

    public static byte[] ContentOf(int number) => SHA256.HashData(BitConverter.GetBytes(number));

    public static string KeyOf(int number) => $"{number / 1000:D5}/{number % 1000:D3}.jpg";

    public SliverPayload[] SliversOf(IEnumerable<ShardIndex> shards) =>
    [
        .. from axis in new[] { Axis.Primary, Axis.Secondary }
           from shard in shards
           select new SliverPayload(shard, axis, _slivers[Parameters.PairOf(shard, Id), axis].ToBytes()),
    ];
}
