using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Hashing;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Blocks;

/// <summary>A block header. It commits to its block and, through <paramref name="Previous"/>, to all earlier blocks.</summary>
/// <param name="Network">The network.</param>
/// <param name="Height">The block's height. Block 0 applies the genesis.</param>
/// <param name="Previous">The hash of the previous header, or zero at height 0.</param>
/// <param name="TimestampMs">The network time in Unix milliseconds. It never decreases.</param>
/// <param name="Epoch">The epoch at the start of the block. That epoch's committee signs the block's checkpoint.</param>
/// <param name="TransactionRoot">The Merkle root over <c>digest ‖ status</c> of each transaction.</param>
/// <param name="EventRoot">The Merkle root over the events.</param>
/// <param name="AvailabilityRoot">The root of the availability map after the block.</param>
/// <param name="CommitteeHash">The hash of the committee of <paramref name="Epoch"/>.</param>
/// <param name="NextCommitteeHash">The hash of the next epoch's committee, once it has been selected.</param>
public sealed record BlockHeader(
    NetworkId Network,
    ulong Height,
    Bytes32 Previous,
    ulong TimestampMs,
    Epoch Epoch,
    Bytes32 TransactionRoot,
    Bytes32 EventRoot,
    Bytes32 AvailabilityRoot,
    Bytes32 CommitteeHash,
    Bytes32? NextCommitteeHash) : IBcs<BlockHeader>
{
    /// <summary>The version of the header format.</summary>
    public const byte FormatVersion = 1;

    private const string Tag = "walrus-cloud/header/1";

    /// <summary>Computes the hash by which the next block and checkpoints refer to this header.</summary>
    public Bytes32 ComputeHash() => LedgerHash.Tagged(Tag, BcsFormat.ToBytes(this));

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.U8(FormatVersion);
        writer.Value(Network);
        writer.U64(Height);
        writer.Bytes32(Previous);
        writer.U64(TimestampMs);
        writer.U32(Epoch.Value);
        writer.Bytes32(TransactionRoot);
        writer.Bytes32(EventRoot);
        writer.Bytes32(AvailabilityRoot);
        writer.Bytes32(CommitteeHash);
        writer.Option(NextCommitteeHash, static (w, hash) => w.Bytes32(hash));
    }

    /// <inheritdoc/>
    public static BlockHeader Read(ref BcsReader reader)
    {
        byte version = reader.U8();
        if (version != FormatVersion)
            throw new BcsException($"Block headers of version {version} are not supported; this program reads version {FormatVersion}.");
        return new BlockHeader(
            NetworkId.Read(ref reader),
            reader.U64(),
            reader.Bytes32(),
            reader.U64(),
            new Epoch(reader.U32()),
            reader.Bytes32(),
            reader.Bytes32(),
            reader.Bytes32(),
            reader.Bytes32(),
            reader.Option(static (ref BcsReader r) => r.Bytes32()));
    }
}
