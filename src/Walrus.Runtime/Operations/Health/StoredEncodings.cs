using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger;

namespace Walrus.Runtime.Operations.Health;

/// <summary>Queries about the encodings of the certified blobs. Each takes constant time.</summary>
internal static class StoredEncodings
{
    public static bool HasColumnBlobs(this LedgerMachine machine) => machine.WeakestEncoding().HasColumns();

    /// <summary>Returns the encoding in use that survives the fewest lost shards. Without any blobs, that is the full encoding.</summary>
    public static EncodingType WeakestEncoding(this LedgerMachine machine) =>
        EncodingSizes.WeakestFirst.FirstOrDefault(type => machine.CertifiedTotals(type).Blobs > 0, EncodingType.RS2);

    public static int ShardsToRead(int shards, EncodingType type) => new RedStuffParameters(shards).ShardsToRead(type);

    public static EncodingsBody DescribeEncodings(this LedgerMachine machine)
    {
        StoredBlobsBody balanced = Describe(EncodingType.Balanced);
        return new EncodingsBody(Describe(EncodingType.RS2), Describe(EncodingType.Compact), balanced.Blobs > 0 ? balanced : null);

        StoredBlobsBody Describe(EncodingType type)
        {
            (long blobs, ulong bytes) = machine.CertifiedTotals(type);
            return new StoredBlobsBody(blobs, bytes);
        }
    }
}
