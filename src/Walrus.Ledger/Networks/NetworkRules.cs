using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Ledger.Networks;

/// <summary>The rules that are fixed for the life of a network (control plane 0.2).</summary>
/// <param name="Shards">n, the number of shards.</param>
/// <param name="EpochDurationMs">Time from the sync quorum of an epoch to the earliest change, in milliseconds.</param>
/// <param name="MaxEpochsAhead">Longest period that can be bought, in epochs, the current one included.</param>
internal sealed record NetworkRules(int Shards, ulong EpochDurationMs, uint MaxEpochsAhead)
{
    private RedStuffParameters? _encoding;

    /// <summary>End of the hash chain that opens storage challenges; zero for none.</summary>
    public Bytes32 ChallengeChainEnd { get; init; }

    /// <summary>The encoding that follows from the shard count.</summary>
    public RedStuffParameters Encoding => _encoding ??= new RedStuffParameters(Shards);
}
