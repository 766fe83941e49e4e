using Walrus.Core.Challenges;

namespace Walrus.Grains.Challenges;

/// <summary>A node's answers to one round.</summary>
/// <param name="Question">What was asked.</param>
/// <param name="Own">Answers of its shards.</param>
/// <param name="Values">What they were computed from.</param>
public sealed record RoundAnswers(ChallengeQuestion Question, NodeAnswers Own, ChallengeValues Values) : IAsyncDisposable
{
    /// <inheritdoc/>
    public ValueTask DisposeAsync() => Values.DisposeAsync();
}
