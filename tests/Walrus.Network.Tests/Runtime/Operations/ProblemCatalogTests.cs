using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Client.StorageNodes;

namespace Walrus.Network.Tests.Runtime.Operations;

public sealed class ProblemCatalogTests
{
    /// <summary>Programs, metrics and alerts rely on the names and statuses of release 1.5, and its nodes rely on the groups.</summary>
    [Fact]
    public void Released_problems_keep_their_names_statuses_and_groups()
    {
        string[] released = File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Runtime", "Operations", "ReleasedProblems.txt"));
        Assert.Equal(99, released.Length);
        Assert.Equal(released, released.Select(static line => Describe(Problems.All.Single(kind => kind.Name == line.Split(' ')[0]))));
    }

    [Fact]
    public void Every_problem_has_a_known_risk_a_remedy_and_a_title_in_two_tenses() => Assert.All(Problems.All, static kind =>
    {
        Assert.Matches("^[a-z0-9]+(_[a-z0-9]+)*$", kind.Name);
        Assert.NotEqual(Risk.Unknown, kind.Risk);
        Assert.Matches(@"^[A-Z].*\.$", kind.Remedy);
        Assert.NotEqual(kind.Title.Present, kind.Title.Past);
        Assert.All([kind.Title.InPresent(), kind.Title.InPast()], static title => Assert.Matches("^[A-Z][^{}_`.]+$", title));
    });

    [Fact]
    public void No_two_problems_have_the_same_title() => Assert.Distinct(Problems.All.Select(static kind => kind.Title.Present));

    [Fact]
    public void An_incident_has_its_title_and_the_advice_says_whether_data_is_in_danger()
    {
        IncidentBody incident = new("journal_damaged", Subject: null, 0, EndMs: null, 1, 1);
        Assert.Equal("The ledger's journal is damaged", IncidentWords.Describe(incident));
        Assert.Equal("The ledger's journal was damaged", IncidentWords.Describe(incident with { EndMs = 1 }));
        Assert.StartsWith("Data is lost or in danger. Do not restart", incident.GetKind().Advice, StringComparison.Ordinal);
    }

    [Fact]
    public void A_problem_of_another_release_is_shown_by_its_name_and_is_not_called_harmless()
    {
        ProblemKind kind = Problems.Get("disk_melting");
        Assert.Equal("The server has the problem disk_melting", kind.Title.InPresent());
        Assert.Equal("node-1 had the problem disk_melting", kind.Title.InPast("node-1"));
        Assert.StartsWith("This release cannot tell whether data is in danger.", kind.Advice, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_known_handicaps_are_taken_from_the_report_of_a_node() =>
        Assert.Equal(["node_disk"], NodeHandicaps.Known([null, "disk_melting", "node_disk", "spool_full", "node_disk"]));

    private static string Describe(ProblemKind kind)
    {
        (string Name, bool Applies)[] groups =
        [
            ("public-reason", kind.HasPublicReason),
            ("of-ledger", kind.Basis == Basis.Ledger),
            ("of-committee", kind.Basis == Basis.Committee),
            ("blocks-readiness", kind.BlocksReadiness),
            ("stops-votes", NodeHandicaps.StopsVotes(kind.Name)),
            ("stops-uploads", NodeHandicaps.StopsUploads(kind.Name)),
            ("stops-reads", NodeHandicaps.StopsReads(kind.Name)),
            ("outage", kind.IsOutage),
            ("follows-its-node", kind.FollowsFrom == Outage.OfItsNode),
            ("follows-any-node", kind.FollowsFrom == Outage.OfAnyNode),
            ("explained-by-disk", kind.IsExplainedByDisk),
            ("judged-by-overview", kind.IsJudgedByOverview),
            ("wrong-disks", kind.SuggestsWrongDisks),
        ];
        string status = kind.IsEvent ? "event" : kind.Stops == ListenerRoles.None ? "degraded" : "unhealthy";
        return string.Join(' ', [kind.Name, status, .. from entry in groups where entry.Applies select entry.Name]);
    }
}
