using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Watching;
using Walrus.Ledger.Events;

namespace Walrus.Dashboard.Views;

/// <summary>The disputes between nodes. Nodes that take no part in a dispute are left out.</summary>
/// <param name="By">The disputing nodes, ordered by name.</param>
/// <param name="Against">The nodes whose answers are disputed, ordered by name.</param>
/// <param name="Shards">The number of disputed shards for each pair of nodes.</param>
public sealed record DisputeMatrix(
    ImmutableArray<(ObjectId Node, string Name)> By, ImmutableArray<(ObjectId Node, string Name)> Against,
    ImmutableDictionary<(ObjectId By, ObjectId Against), int> Shards)
{
    internal static DisputeMatrix Of(LedgerFacts ledger, ChallengeStory story)
    {
        Dictionary<ShardIndex, ObjectId> holders = [];
        foreach (ChallengeAnswersCommitted answers in story.Answers)
        {
            foreach (ShardIndex shard in answers.Shards)
                holders[shard] = answers.Node;
        }

        ImmutableDictionary<(ObjectId By, ObjectId Against), int> shards = story.Disputes
            .SelectMany(dispute => dispute.Shards.Where(holders.ContainsKey).Select(shard => (dispute.Node, holders[shard])))
            .GroupBy(static pair => pair)
            .ToImmutableDictionary(static group => group.Key, static group => group.Count());
        return new DisputeMatrix(
            Names(ledger, shards.Keys.Select(static pair => pair.By)),
            Names(ledger, shards.Keys.Select(static pair => pair.Against)), shards);
    }

    private static ImmutableArray<(ObjectId Node, string Name)> Names(LedgerFacts ledger, IEnumerable<ObjectId> nodes) =>
        [.. nodes.Distinct().Select(node => (node, ledger.NameOf(node))).OrderBy(static node => node.Item2, NaturalOrder.Comparer)];
}
