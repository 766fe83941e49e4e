using Microsoft.AspNetCore.Http;
using Walrus.Client.Health;
using Walrus.Client.StorageNodes;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Hosting.Nodes;

/// <summary>
/// Tells a rollout whether this node protects its share of the data, so that the next node may stop. A node's <c>/health</c> is not enough
/// for that, because it succeeds as long as the node responds.
/// </summary>
internal sealed class NodeReadiness(
    Func<CancellationToken, Task<ShardStatusSummary>> countShards, HealthRegistry health, Func<bool> waitsToJoin, TimeProvider time)
{
    public const string Path = "/health/ready";

    // Gateways keep avoiding a failed node for a while after it recovers, so report readiness only after this delay. The Helm chart's
    // minReadySeconds is not enough, because Kubernetes ignores it before version 1.34.
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(20);

    private readonly Lock _lock = new();
    private long? _wellSince = time.GetTimestamp();

    public async Task RespondAsync(HttpContext http)
    {
        string? obstacle = await FindObstacleAsync(http.RequestAborted);
        if (MeasureTimeWell(isWell: obstacle is null) < SettlingTime)
            obstacle ??= $"the node has been well for less than {SettlingTime.TotalSeconds} seconds";

        http.Response.Headers.CacheControl = "no-store";
        IResult result = obstacle is null
            ? Results.Text("Ready")
            : Results.Text($"Not ready: {obstacle}", statusCode: StatusCodes.Status503ServiceUnavailable);
        await result.ExecuteAsync(http);
    }

    /// <summary>
    /// Returns how long the node has been healthy. After a failed probe, the exact moment of recovery is unknown, so the time is counted
    /// from the next successful probe.
    /// </summary>
    private TimeSpan MeasureTimeWell(bool isWell)
    {
        lock (_lock)
        {
            _wellSince = isWell ? _wellSince ?? time.GetTimestamp() : null;
            return _wellSince is { } since ? time.GetElapsedTime(since) : TimeSpan.Zero;
        }
    }

    private async Task<string?> FindObstacleAsync(CancellationToken cancellationToken)
    {
        if (waitsToJoin())
            return Problems.ClusterNotJoined.Name;
        if (health.Check().FirstOrDefault(static active => active.Problem.Kind.BlocksReadiness) is { } blocker)
            return blocker.Problem.Name;

        ShardStatusSummary shards = await countShards(cancellationToken);
        return shards.Ready < shards.Owned ? $"{shards.Owned - shards.Ready} of {shards.Owned} shards are incomplete" : null;
    }
}
