using System.Reflection;
using Walrus.Client.Json;
using Walrus.Client.StorageNodes;
using Walrus.Dashboard.Views;
using Walrus.Grains.History;
using Walrus.Hosting.Health;
using Walrus.Hosting.Nodes;
using Walrus.S3.Maintenance.Snapshots;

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
        IncidentBody incident = new(name, "x", 0, EndMs: null, 1, 1, Nodes: ProblemWords.FindDiskState(name) is null ? null : []);
        string[] columns =
        [
            name, IncidentWords.Describe(incident), IncidentWords.Describe(incident with { EndMs = 1 }),
            ProblemWords.Find(name) ?? FindThreat(name) ?? "-", string.Join(' ', ListGroups(name).DefaultIfEmpty("-")),
        ];
        return string.Join(" | ", columns);
    }

    private static string? FindThreat(string name) =>
        Read<Dictionary<string, string>>(typeof(OutlookView), "Threats").GetValueOrDefault(name);

    private static IEnumerable<string> ListGroups(string name)
    {
        (string Name, bool Applies)[] groups =
        [
            ("loses-data", FindThreat(name) is not null),
            ("public-reason", new ActiveProblemBody(name, Node: null, "why").WithoutSecrets().Reason is not null),
            ("of-ledger", IsIn(typeof(CatchUpProblems), "OfTheState")),
            ("of-committee", IsIn(typeof(CatchUpProblems), "OfTheMembers")),
            ("blocks-readiness", IsIn(typeof(NodeReadiness), "Blockers")),
            ("stops-votes", NodeHandicaps.StopsVotes(name)),
            ("stops-uploads", NodeHandicaps.StopsUploads(name)),
            ("stops-reads", NodeHandicaps.StopsReads(name)),
            ("outage", IsIn(typeof(IncidentTimeline), "Outages")),
            ("follows-its-node", IsIn(typeof(IncidentTimeline), "OfOneNode")),
            ("follows-any-node", IsIn(typeof(IncidentTimeline), "OfAnyNode")),
            ("explained-by-disk", IsIn(typeof(Causes), "OfDisks")),
            ("judged-by-overview", IsIn(typeof(OutlookView), "JudgedElsewhere")),
            ("wrong-disks", IsIn(typeof(ErasedSnapshots), "SignsOfWrongDisks")),
        ];
        return from entry in groups where entry.Applies select entry.Name;

        bool IsIn(Type type, string list) => Read<IEnumerable<string>>(type, list).Contains(name);
    }

    private static T Read<T>(Type type, string field) =>
        (T)type.GetField(field, BindingFlags.NonPublic | BindingFlags.Static)!.GetValue(null)!;
}
