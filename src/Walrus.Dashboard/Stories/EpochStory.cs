using Walrus.Core.Identifiers;
using Walrus.Dashboard.Views;

namespace Walrus.Dashboard.Stories;

/// <summary>What happened in an epoch: who failed, who left or joined, why, and what to do.</summary>
/// <param name="Committee">A sentence that states whether the committee changed when the epoch began.</param>
/// <param name="Challenge">The result of the storage challenge.</param>
/// <param name="Nodes">The nodes that had an incident, with the most severe first.</param>
internal sealed record EpochStory(string Committee, string Challenge, NodeStory[] Nodes)
{
    /// <summary>Describes what happened in an epoch, which may still be running. Returns null if the epoch is not known.</summary>
    public static EpochStory? Of(NetworkView view, uint epoch)
    {
        Membership membership = new(view.Moment);
        if (membership.Find(epoch) is not { } members || epoch > view.Clock.Epoch)
            return null;
        NodeStory[] nodes =
        [
            .. view.Nodes.Select(node => new NodeNarrator(view, membership, node, epoch).Tell()).OfType<NodeStory>()
                .OrderByDescending(static story => story.Level),
        ];
        string challenge = view.ChallengeOf(epoch)?.Sentence ?? "None was held.";
        return new EpochStory(DescribeCommittee(members, membership.Find(epoch - 1)), challenge, nodes);
    }

    private static string DescribeCommittee(HashSet<ObjectId> members, HashSet<ObjectId>? before)
    {
        string size = Words.Count(members.Count, "node");
        if (before is null)
            return $"The epoch began with {size}.";
        return (before.Except(members).Count(), members.Except(before).Count()) switch
        {
            (0, 0) => $"The epoch began with the same {size} as the one before.",
            (int left, 0) => $"The epoch began with {size}, after {left} had left.",
            (0, int joined) => $"The epoch began with {size}, after {joined} had joined.",
            (int left, int joined) => $"The epoch began with {size}, after {left} had left and {joined} had joined.",
        };
    }
}

/// <summary>What happened to one node in an epoch.</summary>
/// <param name="Headline">The most important event, without the node's name.</param>
/// <param name="Details">All events, in the order in which they happened.</param>
/// <param name="Advice">What to do today, or null if the node had no fault.</param>
internal sealed record NodeStory(ObjectId Node, string Name, Level Level, string Headline, string Details, string? Advice);
