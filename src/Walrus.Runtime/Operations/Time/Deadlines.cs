namespace Walrus.Grains.Time;

/// <summary>The short waits in real time after which a store or a read fails, or takes another path.</summary>
/// <param name="Stretch">The factor by which every wait is longer than in production.</param>
internal sealed record Deadlines(int Stretch)
{
    public static Deadlines Production { get; } = new(Stretch: 1);

    /// <summary>How long a node may make no progress before a compact upload fails.</summary>
    public TimeSpan UploadStall => TimeSpan.FromSeconds(2) * Stretch;

    /// <summary>How long compact stores wait for the probe of a node that has failed.</summary>
    public TimeSpan OutageProbe => TimeSpan.FromMilliseconds(250) * Stretch;

    /// <summary>How long a store and its blob grain wait for a block that the other has already seen.</summary>
    public TimeSpan KnownBlock => TimeSpan.FromSeconds(2) * Stretch;

    /// <summary>How long a request waits for the replica to catch up with the journal.</summary>
    public TimeSpan CatchUp => TimeSpan.FromSeconds(1) * Stretch;

    /// <summary>How long a request waits for the replica to catch up with the committee.</summary>
    public TimeSpan CommitteeCatchUp => TimeSpan.FromSeconds(2) * Stretch;
}
