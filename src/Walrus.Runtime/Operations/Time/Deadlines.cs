namespace Walrus.Runtime.Operations.Time;

/// <summary>
/// Short timeouts for storing and reading blobs, measured in real time. When one expires, the operation fails or uses a fallback.
/// </summary>
/// <param name="Stretch">The factor by which all timeouts are multiplied. It is 1 in production.</param>
internal sealed record Deadlines(int Stretch)
{
    public static Deadlines Production { get; } = new(Stretch: 1);

    /// <summary>How long the upload of a column blob waits for a stalled node before it gives up on it.</summary>
    public TimeSpan UploadStall => TimeSpan.FromSeconds(2) * Stretch;

    /// <summary>How long the upload of a column blob waits to learn whether a node that failed earlier is back.</summary>
    public TimeSpan OutageProbe => TimeSpan.FromMilliseconds(250) * Stretch;

    /// <summary>
    /// How long to wait for the local replica to reach a block that another process has already seen. This wait occurs when an upload and
    /// its <c>BlobGrain</c> run in different processes.
    /// </summary>
    public TimeSpan KnownBlock => TimeSpan.FromSeconds(2) * Stretch;

    /// <summary>How long a store waits for an actor before it asks whether a process of the cluster is silent.</summary>
    public TimeSpan ActorCall => TimeSpan.FromMilliseconds(50) * Stretch;

    /// <summary>The same for a call that is often slow, or whose fallback is costly.</summary>
    public TimeSpan SlowActorCall => TimeSpan.FromSeconds(1) * Stretch;

    /// <summary>How long a request waits for the replica to catch up with the journal.</summary>
    public TimeSpan CatchUp => TimeSpan.FromSeconds(1) * Stretch;

    /// <summary>How long a request waits for the replica to catch up with the committee.</summary>
    public TimeSpan CommitteeCatchUp => TimeSpan.FromSeconds(2) * Stretch;
}
