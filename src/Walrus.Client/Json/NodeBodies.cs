using System.ComponentModel;
using System.Text.Json.Serialization;
using Walrus.Client.StorageNodes;

namespace Walrus.Client.Json;

/// <summary>
/// A blob's status at a node (HTTP API 7.4). This file defines the bodies of the storage node API, without the success wrapper.
/// </summary>
[Union(OrText = Nonexistent)]
internal sealed record BlobStatusBody(PermanentBody? Permanent = null, DeletableBody? Deletable = null, InvalidBody? Invalid = null)
{
    public const string Nonexistent = "nonexistent";
}

internal sealed record PermanentBody(
    [Description("Exclusive.")] uint EndEpoch, bool IsCertified, EventIdBody StatusEvent, CountsBody DeletableCounts,
    [Description("null: it is not certified yet.")] uint? InitialCertifiedEpoch);

internal sealed record DeletableBody(
    [Description("null: it is not certified yet.")] uint? InitialCertifiedEpoch, CountsBody DeletableCounts);

internal sealed record InvalidBody(EventIdBody Event);

internal sealed record CountsBody(
    [property: JsonPropertyName("count_deletable_total")] uint Total,
    [property: JsonPropertyName("count_deletable_certified")] uint Certified);

[Keywords("""{"$ref":"#/components/schemas/EventId"}""")]
internal sealed record EventIdBody(string TxDigest, Amount EventSeq);

/// <summary>A node's health report (HTTP API 7.7).</summary>
internal sealed record HealthInfoBody(
    UptimeBody Uptime, uint Epoch, byte[] PublicKey,
    [Keywords("""{"examples":["Active"]}""")] string NodeStatus, EventProgress EventProgress,
    ShardSummaryBody ShardSummary, [OmitNull, Description("Only with detailed=true.")] ShardDetailBody? ShardDetail,
    [Description("Height of the node's ledger.")] ulong? LatestCheckpointSequenceNumber,
    [OmitNull, Description("What keeps it from voting or from taking uploads, named as in /health.")] string[]? Problems = null,
    [OmitNull, Description("The last block that it has precommitted, if the committee orders.")] ulong? VotedHeight = null);

internal sealed record UptimeBody(ulong Secs, uint Nanos);

internal sealed record ShardSummaryBody(int Owned, OwnedShardsBody OwnedShardStatus, int ReadOnly);

internal sealed record OwnedShardsBody(int Unknown, int Ready, int InTransfer, int InRecovery);

internal sealed record ShardDetailBody(ShardBody[] Owned, ShardBody[] Other);

internal sealed record ShardBody(
    ushort Shard, [Keywords("""{"enum":["unknown","ready","inTransfer","inRecovery","readOnly"]}""")] string Status);
