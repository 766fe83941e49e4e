namespace Walrus;

/// <summary>The cause of a <see cref="WalrusException"/>.</summary>
public enum WalrusError
{
    /// <summary>The gateway or too many storage nodes did not respond. A later attempt may succeed.</summary>
    Unavailable,

    /// <summary>The network refused the request.</summary>
    Refused,

    /// <summary>The blob, file or object does not exist, or has expired.</summary>
    NotFound,

    /// <summary>The gateway charges more for the read than the options allow.</summary>
    PaymentRequired,

    /// <summary>A response is forged, or contradicts a ledger proof.</summary>
    VerificationFailed,

    /// <summary>A proof is genuine, but shows an old state of the ledger.</summary>
    StaleState,

    /// <summary>The content was not encrypted with this key, or was changed.</summary>
    DecryptionFailed,
}

/// <summary>The exception that is thrown when a <see cref="WalrusClient"/> operation fails.</summary>
public sealed class WalrusException(WalrusError error, string message, Exception? innerException = null)
    : Exception(message, innerException)
{
    /// <summary>The cause.</summary>
    public WalrusError Error { get; } = error;

    /// <summary>Whether trying again later may help.</summary>
    public bool IsTransient => Error is WalrusError.Unavailable or WalrusError.StaleState;

    /// <summary>Whether WAL may have been spent. If so, retry the upload with its <see cref="IdempotencyKey"/>.</summary>
    public bool MayHavePaid { get; internal set; }

    /// <summary>The idempotency key of the failed upload. To retry, pass it as <see cref="StoreOptions.IdempotencyKey"/>.</summary>
    public string? IdempotencyKey { get; internal set; }

    /// <summary>Whether reads of the blob are paused for a storage challenge.</summary>
    internal bool IsHeld { get; init; }

    /// <summary>Whether an operator has blocked the blob.</summary>
    internal bool IsBlocked { get; init; }

    /// <summary>
    /// Whether too many of the blob's slivers are unavailable. If the nodes have lost those slivers, a retry does not help.
    /// </summary>
    internal bool LacksSlivers { get; init; }

    internal TimeSpan? RetryAfter { get; init; }
}
