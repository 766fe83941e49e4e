namespace Walrus.Core.Messages;

/// <summary>The type of a signed message. The numeric value is the first byte of the message.</summary>
internal enum IntentType : byte
{
    /// <summary>A node proves that it holds the key that it registers.</summary>
    ProofOfPossession = 0,

    /// <summary>A node durably holds its slivers of a blob.</summary>
    StorageConfirmation = 1,

    /// <summary>A node has verified that a blob is inconsistently encoded.</summary>
    InvalidBlobId = 2,

    /// <summary>A node requests the slivers of a shard from another node. This message never appears on the ledger.</summary>
    SyncShard = 3,

    /// <summary>A node's deny list has changed.</summary>
    DenyListUpdate = 4,

    /// <summary>A deny-listed blob was deleted.</summary>
    DenyListedBlobDeleted = 5,

    /// <summary>A protocol version takes effect.</summary>
    ProtocolVersion = 6,

    /// <summary>A member's nonce for a storage challenge. This message is never certified.</summary>
    ChallengeNonce = 7,

    /// <summary>A block of the ledger is final.</summary>
    Checkpoint = 8,

    /// <summary>The ledger's state at the start of an epoch has a certain hash.</summary>
    Snapshot = 9,

    /// <summary>
    /// Attests to smart contracts that a set of blobs is stored permanently until a given epoch. Type 10 is used by consensus.
    /// </summary>
    StorageStatement = 11,
}
