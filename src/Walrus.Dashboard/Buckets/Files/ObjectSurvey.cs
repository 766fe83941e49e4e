using System.Collections.Immutable;
using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Contents;
using Walrus.Dashboard.Views;

namespace Walrus.Dashboard.Buckets.Files;

/// <summary>An object's health as a badge label and an explanation, with the blob that they describe.</summary>
internal sealed record ObjectSafety(Level Level, string Label, string Explanation, BlobId? Blob = null)
{
    /// <summary>
    /// Describes a blob's health. The number of nodes needed to rebuild it is the worst case, counting the nodes with the fewest shards
    /// first.
    /// </summary>
    public static ObjectSafety Of(BlobId blob, IReadOnlyList<NodeSlivers> nodes, int shardsToRead)
    {
        int holders = nodes.Count(static node => node.Present?.Length == node.Shards.Length), shards = 0;
        int enough =
            1 + nodes.Select(static node => node.Shards.Length).Order().TakeWhile(count => (shards += count) < shardsToRead).Count();
        Level level = holders == nodes.Count ? Level.Good : CountPresent(nodes) >= shardsToRead ? Level.Warning : Level.Alarm;
        string explanation = $"Stored on {holders} of {Words.Count(nodes.Count, "node")}. Any {enough} can rebuild it.";
        return new ObjectSafety(level, $"{holders}/{Words.Count(nodes.Count, "node")}", explanation, blob);
    }

    public static int CountPresent(IEnumerable<NodeSlivers> nodes) => nodes.Sum(static node => node.Present?.Length ?? 0);
}

/// <summary>Queries the nodes about the objects that one viewer sees. Files in the same quilt share one query.</summary>
internal sealed class ObjectSurvey(S3Session session, SliverSurvey slivers) : IDisposable
{
    private const int MaxBlobs = 16, ObjectsAtOnce = 4;

    private static readonly ObjectSafety
        Pending = new(Level.Notice, "Pending", "Small files wait in the database for a few minutes, and then go to the nodes together."),
        Empty = new(Level.Good, "Empty", "Only its name is stored.");

    private readonly SemaphoreSlim _slots = new(ObjectsAtOnce);
    private readonly CancellationTokenSource _leaving = new();
    private readonly Dictionary<BlobId, Task<ImmutableArray<NodeSlivers>>> _answers = [];
    private string? _moment;

    /// <summary>
    /// Returns the health of an object's weakest blob. The nodes' responses are reused until <paramref name="moment"/> changes.
    /// </summary>
    public async Task<ObjectSafety> QueryAsync(
        string bucket, string key, string? version, string moment, CancellationToken cancellationToken)
    {
        await _slots.WaitAsync(cancellationToken);
        try
        {
            S3PlacementBody placement = await session.Client.GetPlacementAsync(bucket, key, version, cancellationToken);
            if (placement.BlobIds is [])
                return placement.IsWaiting ? Pending : Empty;

            List<(BlobId Blob, ImmutableArray<NodeSlivers> Nodes)> blobs = [];
            foreach (BlobId blob in placement.BlobIds.Take(MaxBlobs).Select(static id => BlobId.Parse(id)))
                blobs.Add((blob, await QueryAsync(blob, moment).WaitAsync(cancellationToken)));
            (BlobId weakest, ImmutableArray<NodeSlivers> nodes) =
                blobs.MinBy(blob => ObjectSafety.CountPresent(blob.Nodes) - slivers.ShardsToRead(blob.Blob));
            ObjectSafety safety = ObjectSafety.Of(weakest, nodes, slivers.ShardsToRead(weakest));
            string note = placement switch
            {
                { IsWaiting: true } => " A part still waits in the database.",
                { BlobIds.Length: > MaxBlobs and int count } => $" This is the weakest of the first {MaxBlobs} of its {count} blobs.",
                { BlobIds.Length: > 1 and int count } => $" This is the weakest of its {count} blobs.",
                _ => "",
            };
            Level level = placement.IsWaiting && safety.Level == Level.Good ? Level.Notice : safety.Level;
            return safety with { Level = level, Explanation = safety.Explanation + note };
        }
        finally
        {
            _slots.Release();
        }
    }

    public void Dispose() => _leaving.Cancel();

    private Task<ImmutableArray<NodeSlivers>> QueryAsync(BlobId blob, string moment)
    {
        if (_moment != moment)
            _answers.Clear();
        _moment = moment;
        return _answers.GetValueOrDefault(blob) ?? (_answers[blob] = slivers.AskAsync(blob, _leaving.Token));
    }
}
