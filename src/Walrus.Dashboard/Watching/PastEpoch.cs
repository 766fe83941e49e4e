using System.Collections.Immutable;
using Walrus.Ledger.Events;

namespace Walrus.Dashboard.Watching;

/// <summary>An epoch that has ended, as its last events tell it.</summary>
/// <param name="Rewards">What became of its bucket.</param>
/// <param name="Challenge">What its storage challenge found; null if none was held.</param>
/// <param name="Ended">When it ended; null when the block is not at hand.</param>
public sealed record PastEpoch(EpochRewardsPaid Rewards, ChallengeSettled? Challenge, DateTimeOffset? Ended)
{
    /// <summary>Its number.</summary>
    public uint Number => Rewards.Epoch.Value;
}

/// <summary>The network's history, derived from the ledger's events.</summary>
/// <param name="Epochs">Epochs that have ended, newest first.</param>
public sealed record EpochHistory(ImmutableArray<PastEpoch> Epochs)
{
    /// <summary>Before anything was read.</summary>
    public static readonly EpochHistory Empty = new([]);

    /// <summary>Storage challenges, newest first; that of the present epoch included.</summary>
    public ImmutableArray<ChallengeStory> Challenges { get; init; } = [];

    /// <summary>Where figures changed last.</summary>
    public FigureTrail Trail { get; init; } = FigureTrail.Empty;

    /// <summary>The epoch of this number, if it is known.</summary>
    public PastEpoch? Find(uint number) => Epochs.FirstOrDefault(epoch => epoch.Number == number);

    /// <summary>The storage challenge of the epoch of this number; null if nothing happened in it, or nothing is known.</summary>
    public ChallengeStory? FindChallenge(uint epoch) => Challenges.FirstOrDefault(challenge => challenge.Epoch == epoch);
}
