using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;

namespace Walrus.Dashboard.Watching;

/// <summary>The storage challenge of one epoch, reconstructed from the ledger's events. This type is immutable.</summary>
/// <param name="Epoch">The epoch.</param>
public sealed record ChallengeStory(uint Epoch)
{
    /// <summary>The rounds in which a member revealed a nonce, in order.</summary>
    public ImmutableArray<RoundStory> Rounds { get; private init; } = [];

    /// <summary>The disputes, in the order in which they were raised.</summary>
    public ImmutableArray<ChallengeDisputed> Disputes { get; private init; } = [];

    /// <summary>The outcome, or null until the epoch has ended.</summary>
    public ChallengeSettled? Settled { get; private init; }

    /// <summary>The answers of all rounds.</summary>
    public IEnumerable<ChallengeAnswersCommitted> Answers => Rounds.SelectMany(static round => round.Answers);

    /// <summary>Returns the epoch of the challenge that an event belongs to, or null if it is not a challenge event.</summary>
    public static uint? EpochOf(EventBody body) => body switch
    {
        ChallengeNonceRevealed nonce => nonce.Epoch.Value,
        ChallengeOpened opened => opened.Epoch.Value,
        ChallengeAnswersCommitted answers => answers.Epoch.Value,
        ChallengeDisputed disputed => disputed.Epoch.Value,
        ChallengeSettled settled => settled.Epoch.Value,
        _ => null,
    };

    /// <summary>Returns a copy that includes the next event.</summary>
    /// <param name="height">The height of the event's block.</param>
    public ChallengeStory With(EventBody body, ulong height) => body switch
    {
        ChallengeNonceRevealed nonce => With(nonce.Round, round => round with { Nonces = round.Nonces.Add(nonce.Node) }),
        ChallengeOpened opened => With(opened.Round, round => round with { Opening = opened, OpenedIn = height }),
        ChallengeAnswersCommitted answers => With(answers.Round, round => round with { Answers = round.Answers.Add(answers) }),
        ChallengeDisputed disputed => this with { Disputes = Disputes.Add(disputed) },
        ChallengeSettled settled => this with { Settled = settled },
        _ => this,
    };

    private ChallengeStory With(byte number, Func<RoundStory, RoundStory> change)
    {
        int index = Rounds.Length - 1;
        while (index >= 0 && Rounds[index].Number != number)
            index--;
        return this with { Rounds = index < 0 ? Rounds.Add(change(new RoundStory(number))) : Rounds.SetItem(index, change(Rounds[index])) };
    }
}

/// <summary>One round of a storage challenge. This type is immutable.</summary>
/// <param name="Number">The zero-based round number.</param>
public sealed record RoundStory(byte Number)
{
    /// <summary>The nodes that revealed a nonce.</summary>
    public ImmutableArray<ObjectId> Nonces { get; init; } = [];

    /// <summary>The event that opened the round, or null if it has not been opened.</summary>
    public ChallengeOpened? Opening { get; init; }

    /// <summary>The height of the block that opened the round.</summary>
    public ulong? OpenedIn { get; init; }

    /// <summary>The nodes that committed to answers, with their shards.</summary>
    public ImmutableArray<ChallengeAnswersCommitted> Answers { get; init; } = [];
}
