namespace Walrus.Runtime.Replication.Ordering;

/// <summary>The limits of the ledger's orderer.</summary>
internal sealed record LedgerSequencerOptions
{
    /// <summary>
    /// The maximum number of transactions waiting to be ordered. Further submissions are rejected with RESOURCE_EXHAUSTED.
    /// </summary>
    public int QueueLength { get; init; } = 8192;

    /// <summary>The maximum number of transactions in one block.</summary>
    public int TransactionsPerBlock { get; init; } = 2048;

    /// <summary>A block with fewer transactions than this is delayed briefly while more submissions are being validated.</summary>
    public int TransactionsToWaitFor { get; init; } = 512;

    /// <summary>How long a block is delayed to wait for more transactions.</summary>
    public TimeSpan GatheringWait { get; init; } = TimeSpan.FromMilliseconds(3);

    /// <summary>The maximum total size of the transactions in one block, in bytes.</summary>
    public long BytesPerBlock { get; init; } = 8 << 20;

    /// <summary>The maximum number of one account's transactions that may wait for an earlier nonce.</summary>
    public int EarlyPerAccount { get; init; } = 64;

    /// <summary>How long a transaction waits for the transactions with earlier nonces.</summary>
    public TimeSpan EarlyNonceWait { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The maximum interval between blocks on an idle network. A fiftieth of the epoch is used if that is shorter.</summary>
    public TimeSpan IdleBlock { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long a call waits for an orderer that is catching up with the journal. It is shorter than the callers' response timeout.
    /// </summary>
    public TimeSpan CatchUpWait { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long an orderer retries a failing journal before it lets another process take over.</summary>
    public TimeSpan FailureWait { get; init; } = TimeSpan.FromSeconds(10);
}
