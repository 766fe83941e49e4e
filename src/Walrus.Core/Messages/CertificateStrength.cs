using Walrus.Core.Parameters;

namespace Walrus.Core.Messages;

/// <summary>Specifies how many shards must sign a certificate.</summary>
internal enum CertificateStrength
{
    /// <summary>Requires enough shards that any two sets of signers have a correct node in common.</summary>
    Quorum,

    /// <summary>Requires enough shards that the signers include at least one correct node.</summary>
    OneCorrect,
}

/// <summary>Operations on <see cref="CertificateStrength"/>.</summary>
internal static class CertificateStrengths
{
    /// <summary>Returns the strength that a certificate for this message type requires.</summary>
    /// <exception cref="ArgumentOutOfRangeException">Messages of this type are not certified by the committee.</exception>
    public static CertificateStrength RequiredStrength(this IntentType type) => type switch
    {
        IntentType.InvalidBlobId or IntentType.DenyListedBlobDeleted => CertificateStrength.OneCorrect,
        IntentType.StorageConfirmation or IntentType.DenyListUpdate or IntentType.ProtocolVersion or IntentType.Checkpoint
            or IntentType.Snapshot or IntentType.StorageStatement => CertificateStrength.Quorum,
        _ => throw new ArgumentOutOfRangeException(nameof(type), type, "Committees do not certify such messages."),
    };

    /// <summary>Returns whether <paramref name="weight"/> out of <paramref name="shards"/> shards reaches this strength.</summary>
    public static bool IsReachedBy(this CertificateStrength strength, int weight, int shards) => strength == CertificateStrength.Quorum
        ? ShardWeights.IsQuorum(weight, shards)
        : ShardWeights.HasOneCorrect(weight, shards);
}
