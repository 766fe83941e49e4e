using Walrus.Client.Json;
using Walrus.Runtime.Operations.History;

namespace Walrus.Network.Tests.Runtime.History;

/// <summary>Tests how a process records its incidents, and how those of a cluster become one timeline. Times are in minutes.</summary>
public sealed class IncidentTests
{
    private const ulong Minute = 60_000;

    private IncidentLog _log = new();

    [Fact]
    public void Repeats_within_a_quarter_of_an_hour_are_merged()
    {
        foreach (ulong start in (ulong[])[0, 10, 60])
        {
            Observe(start, Begin("nodes_down", "node-1", start));
            Observe(start + 2);
        }

        Assert.Equal(
            [(60 * Minute, 62 * Minute, 1), (0, 12 * Minute, 2)],
            _log.List().Select(static incident => (incident.StartMs, incident.EndMs!.Value, incident.Count)));
    }

    [Fact]
    public void Two_short_outages_keep_their_own_times()
    {
        foreach (ulong start in (ulong[])[0, 10])
        {
            Observe(start, Begin("node_stopped", "node-1", start));
            Observe(start + 1);
        }

        IncidentBody incident = Assert.Single(_log.List());
        Assert.Equal(9 * Minute, incident.PausedMs);
        Assert.Equal([("ended", Minute), ("repeated", 10 * Minute)], incident.Stages!.Select(static stage => (stage.Kind, stage.AtMs)));
        Assert.Equal("node-1 was stopped 2 times between 0 and 11.", IncidentWords.Tell(incident, static ms => $"{ms / Minute}"));
    }

    [Fact]
    public void A_record_keeps_its_causes_when_the_node_is_then_only_without_shards()
    {
        IncidentStageBody failed = IncidentStageBody.OfFailure(Minute, 1, new ProofCause(10, 10, 10, HasAnswered: true));
        IncidentStageBody expelled = new(IncidentStageBody.Expelled, 60 * Minute, 4, "It was expelled.");
        Observe(1, Begin("node_unproven", "node-3", 1) with { Stages = [failed] });
        Observe(60, Begin("node_idle", "node-3", 1) with { Details = "Why.", Stages = [failed with { AtMs = 20 * Minute }, expelled] });
        Observe(90, Begin("node_idle", "node-3", 90));
        Observe(120);

        IncidentBody incident = Assert.Single(_log.List());
        Assert.Equal([failed, expelled], incident.Stages!);
        Assert.Equal("node-3 failed its storage proofs, and lost its shards", IncidentWords.Describe(incident));
        Assert.Equal("Why.", incident.Details);
    }

    [Fact]
    public void A_failed_proof_that_has_outlasted_a_stop_keeps_its_own_entry_after_its_end()
    {
        IncidentBody stop = Begin("node_stopped", "node-1", 0) with { EndMs = 60 * Minute };
        IncidentBody proof = Begin("node_unproven", "node-1", 50) with { EndMs = 19 * 60 * Minute };

        Assert.Equal([proof.EndMs, stop.EndMs], IncidentTimeline.Of([Process("a", stop, proof)]).Select(static incident => incident.EndMs));
    }

    [Fact]
    public void A_problem_that_keeps_returning_does_not_displace_others()
    {
        Observe(0, Begin("spool_full", subject: null, 0));
        for (ulong hour = 1; hour <= 2 * IncidentLog.MaxIncidents; hour++)
        {
            Observe(60 * hour, Begin("nodes_down", "node-1", 60 * hour));
            Observe(60 * hour + 1);
        }

        Assert.Equal((IncidentLog.MaxIncidents, "spool_full"), (_log.List().Length, _log.List()[^1].Problem));
    }

    [Fact]
    public void A_disk_has_one_incident_from_its_failure_through_a_restart_to_the_end_of_its_rebuild()
    {
        Observe(4, Disk("disk_failed", 4));
        IncidentBody[] saved = _log.List();
        _log = new IncidentLog();
        _log.Load(saved, 100 * Minute);
        Observe(100, Disk("node_rebuilding", 100) with { RebuildMs = 100 * Minute });
        Assert.Equal("disk-2 failed, and is being rebuilt", IncidentWords.Describe(Assert.Single(_log.List())));
        Observe(113);

        IncidentBody incident = Assert.Single(_log.List());
        Assert.Equal(
            ("disk-2 failed at 4, and was rebuilt at 113.", 1),
            (IncidentWords.Tell(incident, static ms => $"{ms / Minute}"), incident.Count));
    }

    [Fact]
    public void An_incident_of_two_processes_is_listed_once_but_their_disks_stay_apart()
    {
        IncidentBody[] timeline = IncidentTimeline.Of(
        [
            Process("a", Begin("nodes_down", "node-7", 1) with { EndMs = 5 * Minute }, Disk("disk_failed", 20)),
            Process("b", Begin("nodes_down", "node-7", 2) with { EndMs = 6 * Minute }, Disk("disk_failed", 21)),
        ]);

        Assert.Equal(
            ["disk-2 failed: b", "disk-2 failed: a", "node-7 was down: a, b"],
            timeline.Select(static incident => $"{incident.Title}: {string.Join(", ", incident.Processes!)}"));
        Assert.Equal((Minute, 6 * Minute), (timeline[^1].StartMs, timeline[^1].EndMs));
    }

    [Fact]
    public void A_failed_proof_that_a_gateway_saw_and_the_expulsion_that_the_node_reports_are_one_incident()
    {
        IncidentBody incident = Assert.Single(IncidentTimeline.Of(
        [
            Process("gateway", Begin("node_unproven", "node-4", 1) with { EndMs = 90 * Minute }),
            Process("node", Begin("node_idle", "node-4", 30)),
        ]));

        Assert.Equal(("node-4 is absent, or without shards", Minute, null), (incident.Title, incident.StartMs, incident.EndMs));
    }

    [Fact]
    public void Consequences_are_listed_under_their_cause_unless_they_outlast_it()
    {
        IncidentBody[] timeline = IncidentTimeline.Of(
        [
            Process(
                "a", Disk("disk_failed", 1) with { EndMs = 9 * Minute }, Begin("node_disk", "node-1", 1) with { EndMs = 8 * Minute },
                Begin("node_disk", "node-5", 2) with { EndMs = 8 * Minute }, Begin("node_unproven", "node-1", 3)),
        ]);

        Assert.Equal(
            ["node-1 has failed its storage proof", "node-5 was refusing uploads", "disk-2 failed, and was rebuilt"],
            timeline.Select(static incident => incident.Title));
        Assert.Equal(["node-1 was refusing uploads"], timeline[^1].Consequences!);
    }

    private static IncidentBody Begin(string problem, string? subject, ulong minute) => new(problem, subject, minute * Minute, null, 1, 1);

    private static IncidentBody Disk(string problem, ulong minute) => Begin(problem, "disk-2", minute) with { Nodes = ["node-1"] };

    private static ProcessStatusBody Process(string name, params IncidentBody[] incidents) =>
        new(name, Answers: true, [], IsOrderer: false, 0, [], [], Incidents: incidents);

    private void Observe(ulong minute, params IncidentBody[] present) => _log.Update(present, minute * Minute, 1, static ended => ended);
}
