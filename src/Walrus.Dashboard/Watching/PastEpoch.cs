using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;

namespace Walrus.Dashboard.Watching;

/// <summary>An epoch that has ended, reconstructed from its final events.</summary>
/// <param name="Rewards">How the epoch's revenue was distributed.</param>
/// <param name="Challenge">The result of the epoch's storage challenge, or null if none was held.</param>
/// <param name="Ended">The time when the epoch ended, or null if its block is not available.</param>
public sealed record PastEpoch(EpochRewardsPaid Rewards, ChallengeSettled? Challenge, DateTimeOffset? Ended)
{
    /// <summary>The epoch number.</summary>
    public uint Number => Rewards.Epoch.Value;

    /// <summary>The nodes that the ledger removed from the list of committee candidates when this epoch ended.</summary>
    internal ImmutableArray<ObjectId> Excluded { get; init; } = [];

    /// <summary>The members of the epoch's committee.</summary>
    internal IEnumerable<ObjectId> Members => Rewards.Rewards.Select(static reward => reward.Node);
}

/// <summary>The network's history, derived from the ledger's events.</summary>
/// <param name="Epochs">Epochs that have ended, newest first.</param>
public sealed record EpochHistory(ImmutableArray<PastEpoch> Epochs)
{
    /// <summary>An empty history.</summary>
    public static readonly EpochHistory Empty = new([]);

    /// <summary>The storage challenges, newest first, including that of the current epoch.</summary>
    public ImmutableArray<ChallengeStory> Challenges { get; init; } = [];

    /// <summary>The blocks in which the figures last changed.</summary>
    public FigureTrail Trail { get; init; } = FigureTrail.Empty;

    /// <summary>The epochs in which nodes were retired.</summary>
    internal ImmutableDictionary<ObjectId, uint> Retirements { get; init; } = ImmutableDictionary<ObjectId, uint>.Empty;

    /// <summary>Returns the epoch with this number, or null if it is not known.</summary>
    public PastEpoch? Find(uint number) => Epochs.FirstOrDefault(epoch => epoch.Number == number);

    /// <summary>Returns an epoch's storage challenge, or null if it has no known events.</summary>
    public ChallengeStory? FindChallenge(uint epoch) => Challenges.FirstOrDefault(challenge => challenge.Epoch == epoch);
}
