namespace Walrus;

/// <summary>Options of a <see cref="WalrusClient"/>, which copies them when it is created.</summary>
public sealed record WalrusClientOptions
{
    /// <summary>The owner of stored blobs. With a <see cref="TrustedGenesis"/> it also pays for them. Null: the gateway owns them.</summary>
    public WalrusAccount? Account { get; set; }

    /// <summary>The genesis file that stores, reads and lifetimes are verified from. Null: the gateway is trusted.</summary>
    public ReadOnlyMemory<byte>? TrustedGenesis { get; set; }

    /// <summary>The lowest ledger height to accept proofs of: <see cref="WalrusClient.VerifiedHeight"/> of an earlier run.</summary>
    public ulong MinHeight { get; set; }

    /// <summary>The greatest age of the block in a proof. Null: one epoch and five minutes, since an idle ledger adds few blocks.</summary>
    public TimeSpan? MaxProofAge { get; set; }

    /// <summary>The clock that the age of proofs is measured by.</summary>
    public TimeProvider Clock { get; set; } = TimeProvider.System;

    /// <summary>The handler through which a verifying client reaches storage nodes; not disposed. Null: sockets.</summary>
    public HttpMessageHandler? NodeHandler { get; set; }

    /// <summary>Encrypts before sending and decrypts after reading. Names and tags in quilts stay readable.</summary>
    public EncryptionKey? Encryption { get; set; }

    /// <summary>Receives the progress of uploads and reads.</summary>
    public IProgress<TransferProgress>? Progress { get; set; }

    /// <summary>Supplies tokens for a gateway that demands them. It is called for each attempt, because a token is good for one.</summary>
    public Func<string?>? UploadTokens { get; set; }

    /// <summary>FROST that the <see cref="Account"/> may pay for reading one blob, where the gateway charges for reads.</summary>
    public ulong MaxReadCost { get; set; }

    /// <summary>The number of attempts at a request that fails for a transient reason.</summary>
    public int MaxAttempts { get; set; } = 4;

    /// <summary>The pause after the first failed attempt. It doubles with each further one, up to 30 seconds.</summary>
    public TimeSpan RetryDelay { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>The time to wait for an answer, or for the next bytes of a read. Uploads and paid reads have no limit.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(100);
}

/// <summary>Options of one store.</summary>
public sealed record StoreOptions
{
    /// <summary>Lifetime in epochs, the current one included. Null: at least seven days, or as long as the network allows.</summary>
    public uint? Epochs { get; init; }

    /// <summary>True: not even its owner can delete the blob before it expires.</summary>
    public bool Permanent { get; init; }

    /// <summary>
    /// Names the store with 1 to 255 visible ASCII characters. Calls with the same key and content are paid for once, also across restarts.
    /// The retries within one call need no key.
    /// </summary>
    public string? IdempotencyKey { get; init; }
}

/// <summary>The progress of an upload or a read.</summary>
/// <param name="IsUpload">False for a read.</param>
/// <param name="Bytes">The position that has been reached. A retry or a seek can move it back.</param>
/// <param name="TotalBytes">The length of the content as it is stored.</param>
public readonly record struct TransferProgress(bool IsUpload, long Bytes, long TotalBytes);
