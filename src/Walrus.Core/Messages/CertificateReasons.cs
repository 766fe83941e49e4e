namespace Walrus.Core.Messages;

/// <summary>The error names with which the ledger rejects a certificate.</summary>
internal static class CertificateReasons
{
    /// <summary>The bitmap is too long, or refers to a member that does not exist.</summary>
    public const string InvalidBitmap = "EInvalidBitmap";

    /// <summary>The signers have too few shards.</summary>
    public const string NotEnoughStake = "ENotEnoughStake";

    /// <summary>The message's epoch differs from the committee's epoch.</summary>
    public const string IncorrectEpoch = "EIncorrectEpoch";

    /// <summary>The message is not of the type that the command requires.</summary>
    public const string InvalidMessageType = "EInvalidMsgType";

    /// <summary>The message does not have a valid header and body for this protocol.</summary>
    public const string InvalidMessage = "EInvalidMessage";

    /// <summary>The signature is not the signers' aggregate signature over the message.</summary>
    public const string InvalidSignature = "EInvalidSignature";
}
