using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Client.StorageNodes;

namespace Walrus.Grains.Tests.Jobs;

/// <summary>Compares the words and the groups of every problem with a record, so that moving them changes none of them.</summary>
public sealed class ProblemRecordTests
{
    [Fact]
    public void Every_problem_has_its_recorded_words_and_groups()
    {
        string[] recorded = File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Runtime", "Operations", "ProblemRecord.txt"));
        Assert.Equal(recorded, recorded.Select(static line => Describe(line.Split(' ')[0])));
    }

    private static string Describe(string name)
    {
        IncidentBody incident = new(name, "x", 0, EndMs: null, 1, 1, Nodes: Problems.Get(name).IsDiskState ? [] : null);
        string[] columns =
        [
            name, IncidentWords.Describe(incident), IncidentWords.Describe(incident with { EndMs = 1 }),
            ProblemWords.Find(name) ?? Problems.Get(name).Summary ?? "-", string.Join(' ', ListGroups(name).DefaultIfEmpty("-")),
        ];
        return string.Join(" | ", columns);
    }

    private static IEnumerable<string> ListGroups(string name)
    {
        ProblemKind kind = Problems.Get(name);
        (string Name, bool Applies)[] groups =
        [
            ("loses-data", kind.Risk == Risk.LosesData),
            ("public-reason", new ActiveProblemBody(name, Node: null, "why").WithoutSecrets().Reason is not null),
            ("of-ledger", kind.Basis == Basis.Ledger),
            ("of-committee", kind.Basis == Basis.Committee),
            ("blocks-readiness", kind.BlocksReadiness),
            ("stops-votes", NodeHandicaps.StopsVotes(name)),
            ("stops-uploads", NodeHandicaps.StopsUploads(name)),
            ("stops-reads", NodeHandicaps.StopsReads(name)),
            ("outage", kind.IsOutage),
            ("follows-its-node", kind.FollowsFrom == Outage.OfItsNode),
            ("follows-any-node", kind.FollowsFrom == Outage.OfAnyNode),
            ("explained-by-disk", kind.IsExplainedByDisk),
            ("judged-by-overview", kind.IsJudgedByOverview),
            ("wrong-disks", kind.SuggestsWrongDisks),
        ];
        return from entry in groups where entry.Applies select entry.Name;
    }
}
