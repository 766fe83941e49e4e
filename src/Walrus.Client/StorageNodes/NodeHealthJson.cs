using System.Text.Json;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Client.StorageNodes;

/// <summary>Serializes <see cref="NodeHealth"/> as JSON.</summary>
internal static class NodeHealthJson
{
    private static readonly string[] StatusNames = ["unknown", "ready", "inTransfer", "inRecovery", "readOnly"];

    /// <summary>Writes the value without the success wrapper.</summary>
    public static void Write(Utf8JsonWriter writer, NodeHealth health)
    {
        ArgumentNullException.ThrowIfNull(writer);
        ArgumentNullException.ThrowIfNull(health);
        (long seconds, long ticks) = Math.DivRem(Math.Max(health.Uptime.Ticks, 0), TimeSpan.TicksPerSecond);
        ShardStatusSummary shards = health.ShardSummary;
        ApiJson.Write(writer, new HealthInfoBody(
            new UptimeBody((ulong)seconds, (uint)(ticks * TimeSpan.NanosecondsPerTick)),
            health.Epoch.Value, health.PublicKey.ToArray(), health.NodeStatus, health.EventProgress,
            new ShardSummaryBody(shards.Owned, new(shards.Unknown, shards.Ready, shards.InTransfer, shards.InRecovery), shards.ReadOnly),
            health.ShardDetail is { } detail
                ? new ShardDetailBody([.. detail.Owned.Select(ToBody)], [.. detail.Other.Select(ToBody)])
                : null,
            health.LatestCheckpointSequenceNumber, health.Problems is [] ? null : health.Problems, health.VotedHeight));
    }

    /// <summary>Reads a value that has no success wrapper.</summary>
    /// <exception cref="FormatException">A field is missing or invalid.</exception>
    public static NodeHealth Read(JsonElement json)
    {
        HealthInfoBody health = ApiJson.Read<HealthInfoBody>(json);
        (int owned, OwnedShardsBody status, int readOnly) = health.ShardSummary;
        // Clamp the uptime, so that a hostile value cannot cause an overflow.
        long seconds = (long)Math.Min(health.Uptime.Secs, uint.MaxValue);
        return new NodeHealth(
            TimeSpan.FromTicks(seconds * TimeSpan.TicksPerSecond + health.Uptime.Nanos / TimeSpan.NanosecondsPerTick),
            new Epoch(health.Epoch), health.PublicKey, health.NodeStatus, health.EventProgress,
            new ShardStatusSummary(
                Count(owned), Count(status.Unknown), Count(status.Ready), Count(status.InTransfer),
                Count(status.InRecovery), Count(readOnly)),
            health.ShardDetail is { } detail ? new ShardStatusDetail([.. detail.Owned.Select(From)], [.. detail.Other.Select(From)]) : null,
            health.LatestCheckpointSequenceNumber)
        {
            Problems = NodeHandicaps.Known(health.Problems),
            VotedHeight = health.VotedHeight,
        };
    }

    private static int Count(int count) => count >= 0 ? count : throw new FormatException("A count of shards is negative.");

    private static ShardBody ToBody(ShardHealth shard) => new(shard.Shard.Value, StatusNames[(int)shard.Status]);

    private static ShardHealth From(ShardBody shard) => Array.IndexOf(StatusNames, shard.Status) is >= 0 and int status
        ? new ShardHealth(new ShardIndex(shard.Shard), (ShardHealthStatus)status)
        : throw new FormatException("A shard has an unknown status.");
}
