using Walrus.Grains.Contracts.Nodes;

namespace Walrus.Dashboard.Watching;

/// <summary>The result of the latest probe of a storage node.</summary>
/// <param name="Answers">Whether it answered readers and writers.</param>
/// <param name="Report">How it is; null when it does not say, as a node of another cluster.</param>
/// <param name="Scrub">How far it is in reading over what it holds; null when it does not say.</param>
public sealed record NodeSign(bool Answers, NodeReport? Report = null, ScrubState? Scrub = null)
{
    /// <summary>How long its last answers took; null when it gave none.</summary>
    public AnswerTimes? Times { get; init; }

    /// <summary>What keeps it from voting or from taking uploads, named as in <c>/health</c>.</summary>
    internal string[] Problems { get; init; } = [];

    /// <summary>How many of its shards lack data.</summary>
    internal int IncompleteShards { get; init; }
}
