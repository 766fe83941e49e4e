using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Slivers;

namespace Walrus.Core.Messages;

/// <summary>A node's request for the slivers of a shard, which is sent to the shard's previous owner.</summary>
/// <param name="Shard">The shard.</param>
/// <param name="Axis">Whether primary or secondary slivers are requested.</param>
/// <param name="StartingBlobId">The first blob id, inclusive.</param>
/// <param name="SliverCount">The maximum number of slivers to return.</param>
/// <param name="Epoch">The epoch of the request.</param>
internal sealed record SyncShardRequest(ShardIndex Shard, Axis Axis, BlobId StartingBlobId, ulong SliverCount, Epoch Epoch) : MessageBody
{
    private const uint Version1 = 0;

    /// <inheritdoc/>
    public override IntentType Type => IntentType.SyncShard;

    /// <inheritdoc/>
    public override void Write(BcsWriter writer)
    {
        writer.Uleb(Version1);
        writer.U16(Shard.Value);
        AxisFormat.Write(writer, Axis);
        StartingBlobId.Write(writer);
        writer.U64(SliverCount);
        writer.U32(Epoch.Value);
    }

    internal static SyncShardRequest Read(ref BcsReader reader)
    {
        if (reader.Uleb() is var version && version != Version1)
            throw new BcsException($"{version} is not a version of a shard synchronisation request.");
        return new SyncShardRequest(
            new ShardIndex(reader.U16()), AxisFormat.Read(ref reader), BlobId.Read(ref reader), reader.U64(), new Epoch(reader.U32()));
    }
}
