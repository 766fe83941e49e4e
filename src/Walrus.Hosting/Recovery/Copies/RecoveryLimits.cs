using Walrus.Node.Healing;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>The intervals and timeouts for keeping the recovery copies up to date. Only tests change these values.</summary>
/// <param name="Scrub">How recovery copies and key shares are checked for damage, or null if scrubbing is off.</param>
internal sealed record RecoveryLimits(ScrubPlan? Scrub)
{
    public static readonly TimeSpan PromisedLag = TimeSpan.FromSeconds(5);

    /// <summary>The maximum time by which a recovery copy may lag the ledger and still count as recent.</summary>
    public TimeSpan MaxLag { get; init; } = PromisedLag;

    /// <summary>
    /// How long to wait for a lagging recovery copy to catch up, or for the S3 catalog to become readable. This is also the delay before a
    /// failed scrub or snapshot is retried.
    /// </summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a request waits for the commit log. After that, none waits until the copies have caught up.</summary>
    public TimeSpan CommitWait { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a problem lasts before <c>/health</c> reports it.</summary>
    public TimeSpan Alarm { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The pause before a disk is tried again after a failure.</summary>
    public TimeSpan Retry { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The number of transactions after which a recovery copy gets a newer snapshot. An empty block counts as one transaction.
    /// </summary>
    public int SnapshotDistance { get; init; } = 50_000;

    public bool IsScrubDue(TimeSpan sinceLastPass) => Scrub is { Pause.Ticks: >= 0 } plan && sinceLastPass.Duration() >= plan.Pause;
}
