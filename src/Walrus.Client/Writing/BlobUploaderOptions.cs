namespace Walrus.Client.Writing;

/// <summary>Limits for uploads to the storage nodes.</summary>
internal sealed record BlobUploaderOptions
{
    /// <summary>The maximum time to wait for a quorum of confirmations.</summary>
    public TimeSpan Deadline { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How long to keep retrying failed nodes while a quorum is impossible without them. After this time, the upload fails.
    /// </summary>
    public TimeSpan RecoveryWait { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Whether nodes that refuse connections also get the <see cref="RecoveryWait"/>, which lets an upload survive their restart. Tests and
    /// development networks turn it off, because their nodes are stopped on purpose.
    /// </summary>
    public bool WaitsForStoppedNodes { get; init; } = true;

    /// <summary>The maximum time to wait for a node to learn that the blob is registered.</summary>
    public TimeSpan RegistrationWait { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The minimum grace period for unfinished nodes after a quorum. The usual period is half the time that the quorum took. A node that
    /// misses slivers now has to recover them later, at many times the cost.
    /// </summary>
    public TimeSpan MinGrace { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// If positive, an upload completes as soon as it has its certificate, and continues in the background for at most this long.
    /// <see cref="MinGrace"/> then applies only if a blob's slivers are not all in memory, or the limit on background uploads is reached.
    /// </summary>
    public TimeSpan BackgroundTimeout { get; init; }

    /// <summary>The maximum time for which slow nodes can delay the shared encoding.</summary>
    public TimeSpan GatheringWait { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The maximum number of concurrent sliver requests to one node.</summary>
    public int TransfersPerNode { get; init; } = 8;

    /// <summary>The maximum number of concurrent sliver requests in one upload, across all nodes.</summary>
    public int TransfersInAll { get; init; } = 64;

    /// <summary>The maximum number of attempts for a request when the node is overloaded or the connection breaks.</summary>
    public int Attempts { get; init; } = 3;

    /// <summary>The delay before the first retry. It doubles for each further retry.</summary>
    public TimeSpan FirstPause { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The maximum delay before a retry.</summary>
    public TimeSpan LongestPause { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The maximum bytes of encoded slivers that one upload holds at a time. A larger blob is encoded in several passes.</summary>
    public long BatchBytes { get; init; } = 256L << 20;

    /// <summary>
    /// The minimum extra time that the slowest nodes get for a batch after most nodes have received it. The usual period is twice the time
    /// that those nodes took.
    /// </summary>
    public TimeSpan BatchGrace { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The maximum bytes of parity data to hold while computing the metadata of a blob that needs several passes.</summary>
    public long ParityBytes { get; init; } = 64L << 20;

    /// <summary>The bytes beyond <see cref="ParityBytes"/> that an encoding borrows from the memory budget, if they are free.</summary>
    internal long BorrowedParityBytes { get; init; }

    /// <summary>
    /// The maximum size of a blob's encoded slivers for which the blob is encoded only once, together with its metadata. The slivers then
    /// stay in memory, including during registration.
    /// </summary>
    public long OnePassBytes { get; init; } = 256L << 20;

    /// <summary>The maximum time to wait for memory that other operations hold.</summary>
    public TimeSpan MemoryWait { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>If set, a node counts as failed when it makes no progress for this long after a quorum has confirmed.</summary>
    internal TimeSpan? StallTimeout { get; init; }

    /// <summary>Whether a full blob waits for every node that responds, as a balanced one always does.</summary>
    internal bool AwaitsEveryNode { get; init; }

    /// <summary>Whether the blob is on the ledger. If it is not, only nodes of the uploader's own process or cluster accept it.</summary>
    internal bool IsRegistered { get; init; } = true;
}
