using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Ledger.Networks;

/// <summary>The rules that are fixed for the life of a network (control plane 0.2).</summary>
/// <param name="Shards">The number of shards (n).</param>
/// <param name="EpochDurationMs">The time from an epoch's sync quorum to the earliest epoch change, in milliseconds.</param>
/// <param name="MaxEpochsAhead">The maximum number of epochs for which storage can be bought, including the current epoch.</param>
internal sealed record NetworkRules(int Shards, ulong EpochDurationMs, uint MaxEpochsAhead)
{
    private RedStuffParameters? _encoding;

    /// <summary>The end of the hash chain that opens storage challenges, or zero if there is no chain.</summary>
    public Bytes32 ChallengeChainEnd { get; init; }

    /// <summary>The encoding parameters for the shard count.</summary>
    public RedStuffParameters Encoding => _encoding ??= new RedStuffParameters(Shards);

    /// <summary>Returns the capacity that a blob with this unencoded size takes.</summary>
    public ulong EncodedSize(EncodingType type, ulong size) => (ulong)Encoding.EncodedLength((long)size, type);
}
