using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger;

namespace Walrus.Grains.Health;

/// <summary>Queries about the encodings of the certified blobs. Each takes constant time.</summary>
internal static class StoredEncodings
{
    public static bool HasCompactBlobs(this LedgerMachine machine) => machine.CertifiedTotals(EncodingType.Compact).Blobs > 0;

    /// <summary>Returns the number of shards that are needed to read the weakest stored blob.</summary>
    public static int ShardsToRead(this LedgerMachine machine) => ShardsToRead(machine.Genesis.Shards, machine.HasCompactBlobs());

    public static int ShardsToRead(int shards, bool isCompact) => shards - (isCompact ? 1 : 2) * ShardWeights.MaxFaulty(shards);

    public static EncodingsBody DescribeEncodings(this LedgerMachine machine)
    {
        return new EncodingsBody(Describe(EncodingType.RS2), Describe(EncodingType.Compact));

        StoredBlobsBody Describe(EncodingType type)
        {
            (long blobs, ulong bytes) = machine.CertifiedTotals(type);
            return new StoredBlobsBody(blobs, bytes);
        }
    }
}
