using Walrus.Core.Identifiers;

namespace Walrus;

/// <summary>Options for a <see cref="WalrusClient"/>, which copies them when it is created.</summary>
public sealed record WalrusClientOptions
{
    /// <summary>
    /// The account that owns stored blobs. If null, the gateway owns them. If <see cref="TrustedGenesis"/> is set, the account also pays
    /// for uploads.
    /// </summary>
    public WalrusAccount? Account { get; set; }

    /// <summary>
    /// The network's genesis, as a binary file or as the JSON that a gateway serves. If set, the client verifies stores and reads instead
    /// of trusting the gateway.
    /// </summary>
    public ReadOnlyMemory<byte>? TrustedGenesis { get; set; }

    /// <summary>
    /// If true, a blob that is read into memory or into a file is not checked against its id. That saves the time to encode it again.
    /// </summary>
    public bool TrustGateway { get; set; }

    /// <summary>Proofs from before this block are rejected. Pass the <see cref="WalrusClient.VerifiedHeight"/> of an earlier run.</summary>
    public ulong MinHeight { get; set; }

    /// <summary>The maximum age of a proof. The default is one epoch plus five minutes, because an idle ledger adds few blocks.</summary>
    public TimeSpan? MaxProofAge { get; set; }

    /// <summary>The clock that measures the age of proofs.</summary>
    public TimeProvider Clock { get; set; } = TimeProvider.System;

    /// <summary>A custom handler for a verifying client's requests to storage nodes. The caller disposes it.</summary>
    public HttpMessageHandler? NodeHandler { get; set; }

    /// <summary>
    /// The key that encrypts content before sending and decrypts it after reading. Names and tags in quilts stay readable. Collections
    /// that the client publishes are private, and it opens both private and public ones.
    /// </summary>
    public EncryptionKey? Encryption { get; set; }

    /// <summary>Receives the progress of uploads and reads.</summary>
    public IProgress<TransferProgress>? Progress { get; set; }

    /// <summary>Receives warnings, such as those about published files. By default they go to standard error.</summary>
    public Action<string>? OnWarning { get; set; }

    /// <summary>Supplies tokens for a gateway that requires them. It is called for each attempt, because a token works only once.</summary>
    public Func<string?>? UploadTokens { get; set; }

    /// <summary>The maximum amount that the <see cref="Account"/> pays to read one blob, in FROST (billionths of a WAL).</summary>
    public ulong MaxReadCost { get; set; }

    /// <summary>
    /// The highest fee that the <see cref="Account"/> pays to extend, delete or label a blob, in FROST; null for the network's default.
    /// A network without the <c>OpenNetwork</c> feature rejects transactions that specify a fee limit.
    /// </summary>
    public ulong? MaxFee { get; set; }

    /// <summary>The maximum number of attempts for a request that fails transiently.</summary>
    public int MaxAttempts { get; set; } = 4;

    /// <summary>The delay after the first failed attempt. It doubles after each further failure, up to 30 seconds.</summary>
    public TimeSpan RetryDelay { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>The time to wait for a response, or for the next bytes of a read. Uploads and paid reads have no limit.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(100);
}

/// <summary>Options for storing a blob.</summary>
public sealed record StoreOptions
{
    /// <summary>
    /// A file name of up to 255 characters. It is public, even if the content is encrypted. When a file is stored, the default is its name.
    /// Use an empty string to store no name.
    /// </summary>
    public string? Name { get; init; }

    /// <summary>
    /// A media type such as <c>image/png</c>. It is public. The default is based on the name's extension. Use an empty string to store no
    /// type.
    /// </summary>
    public string? ContentType { get; init; }

    /// <summary>
    /// Keeps the blob at least until this time, rounded up to the end of an epoch.
    /// The default is at least seven days, or as long as the network allows.
    /// </summary>
    public DateTimeOffset? ExpiresOn { get; init; }

    /// <summary>
    /// The lifetime in epochs, including the current epoch. An epoch is the unit of time in which the network sells storage. Set either
    /// this or <see cref="ExpiresOn"/>.
    /// </summary>
    public uint? Epochs { get; init; }

    /// <summary>If true, the blob cannot be deleted before it expires, even by its owner.</summary>
    public bool Permanent { get; init; }

    /// <summary>
    /// The blob's encoding, on which its id depends. <see cref="EncodingType.Balanced"/> takes less than half of the space of the default,
    /// and <see cref="EncodingType.Compact"/> a third. They survive fewer lost nodes, and need more nodes for a store. Quilts use neither.
    /// </summary>
    public EncodingType Encoding { get; init; } = EncodingType.RS2;

    /// <summary>
    /// A key of 1 to 255 visible ASCII characters that identifies the upload. Calls with the same key and content are paid for once, even
    /// across restarts. Retries within one call need no key.
    /// </summary>
    public string? IdempotencyKey { get; init; }

    /// <summary>Stores the bytes unencrypted, even if the client has an encryption key.</summary>
    internal bool IsVerbatim { get; init; }
}

/// <summary>The progress of an upload or a read.</summary>
/// <param name="IsUpload">True for an upload, and false for a read.</param>
/// <param name="Bytes">The position that has been reached. A retry or a seek can move it back.</param>
/// <param name="TotalBytes">The length of the content as it is stored.</param>
public readonly record struct TransferProgress(bool IsUpload, long Bytes, long TotalBytes);
