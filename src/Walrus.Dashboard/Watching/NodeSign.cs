using Walrus.Client.StorageNodes;
using Walrus.Runtime.Contracts;

namespace Walrus.Dashboard.Watching;

/// <summary>The result of the latest probe of a storage node.</summary>
/// <param name="Answers">Whether the node responded at the endpoint that readers and writers use.</param>
/// <param name="Report">The node's detailed report, or null if it provides none, as with a node of another cluster.</param>
/// <param name="Scrub">The progress of the node's scrub, or null if it is not reported.</param>
public sealed record NodeSign(bool Answers, NodeReport? Report = null, ScrubState? Scrub = null)
{
    /// <summary>The node's recent response times, or null if it did not respond.</summary>
    public AnswerTimes? Times { get; init; }

    /// <summary>The problems that prevent the node from voting or accepting uploads, named as in <c>/health</c>.</summary>
    internal string[] Problems { get; init; } = [];

    /// <summary>Whether the node responds and can read its slivers.</summary>
    internal bool IsUp => Answers && !Problems.Any(NodeHandicaps.StopsReads);

    /// <summary>The number of the node's shards that are missing data.</summary>
    internal int IncompleteShards { get; init; }
}
