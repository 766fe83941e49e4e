using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Runtime.Operations.History;
using Walrus.Runtime.Operations.Notifying;

namespace Walrus.Network.Tests.Runtime.Notifying;

/// <summary>Tests which messages a process's incidents cause, with the product's times and a receiver in memory.</summary>
public sealed class NoticeTests
{
    private const int Minute = 60, Hour = 3600;

    private static readonly NoticeTimes Times = new();
    private static readonly Uri Link = new("https://walrus.example/incidents");

    private readonly NoticeBook _book = new();
    private readonly List<MessageBody> _received = [];
    private IncidentLog _log = new();
    private NoticeRules _rules;
    private TimeSpan _now = TimeSpan.FromDays(1);
    private bool _isReceiverUp = true, _isProcessSilent;

    public NoticeTests() => _rules = new NoticeRules(_book, Times);

    private ulong NowMs => (ulong)_now.TotalMilliseconds;

    private string[] Titles => [.. _received.Select(static message => message.Title)];

    [Fact]
    public void A_message_has_the_title_the_remedy_and_the_link_but_not_the_reason()
    {
        Pass(Minute, Down("node-1") with { Reason = "No response from 10.1.2.3." });
        Pass(Minute);

        Assert.Equal(["node-1 is down", "Resolved: node-1 was down"], Titles);
        Assert.Equal($"node-1 is down\n{Problems.NodesDown.Advice}\nReported by gateway.\n{Link}", _received[0].Text);
        Assert.Equal($"Resolved: node-1 was down\nReported by gateway.\n{Link}", _received[1].Text);
        Assert.Equal(["began", "ended"], _received.Select(static message => message.Event));
        Assert.All(_received, static message => Assert.Equal(("nodes_down", Problems.NodesDown.Remedy), (message.Problem, message.Remedy)));
        Assert.Equal(_received[0].Incidents[0].Id, _received[1].Incidents[0].Id);
        Assert.All(_book.Notices, static notice => Assert.Null(notice.First.Reason ?? notice.Last!.Reason));
    }

    [Fact]
    public void A_consequence_that_puts_data_in_danger_gets_a_message_of_its_own()
    {
        IncidentBody down = Down("node-1");
        Pass(Hour, down);

        Pass(Minute, down, Begin(Problems.CompactAtRisk.Name, subject: null));

        Assert.Equal(["weakens_protection", "loses_data"], _received.Select(static message => message.Risk));
    }

    [Fact]
    public void A_disk_that_gets_worse_sends_one_more_message_and_one_end()
    {
        IncidentBody readOnly = Begin(Problems.DiskReadOnly.Name, "disk-2") with { Nodes = ["node-1"] };
        Pass(Minute, readOnly);
        Pass(Minute, readOnly with { Problem = Problems.DiskFailed.Name });
        Pass(Minute, readOnly with { Problem = Problems.DiskMissing.Name });
        Pass(Minute);

        Assert.Equal(
            [("disk_read_only", "began"), ("disk_failed", "began"), ("disk_failed", "ended")],
            _received.Select(static message => (message.Problem, message.Event)));
    }

    [Fact]
    public void A_restore_is_told_although_it_is_old_and_the_data_folder_is_new()
    {
        _log.Add(Begin(Problems.Restored.Name, subject: null) with { EndMs = NowMs });
        _now += TimeSpan.FromHours(3);

        _rules.SkipHistory(See(), NowMs);
        Pass(Minute);

        Assert.Equal("restored", Assert.Single(_received).Problem);
    }

    [Theory]
    [InlineData("certificate_expiring", "certificate_expired")]
    [InlineData("no_quorum", "cut_off")]
    [InlineData("running_out", "catching_up")]
    public void A_problem_is_not_called_resolved_while_another_hides_it(string first, string second)
    {
        Pass(Minute, Begin(first, subject: null));
        Pass(Hour, Begin(second, subject: null));
        Assert.Equal(["began", "began"], _received.Select(static message => message.Event));

        Pass(Minute);
        Assert.Equal(["began", "began", "ended", "ended"], _received.Select(static message => message.Event));
    }

    [Fact]
    public void A_problem_of_a_few_seconds_sends_nothing()
    {
        Pass(10, Down("node-1"));
        Pass(Hour);
        Pass(10, Down("node-1"));

        Assert.Empty(_received);
    }

    [Theory]
    [InlineData(10, 10, 2)]
    [InlineData(10, 2 * Minute, 4)]
    [InlineData(Minute, Minute, 4)]
    [InlineData(Minute, 14 * Minute, 4)]
    public void A_node_that_flaps_for_hours_sends_at_most_four_messages(int secondsDown, int secondsUp, int messages)
    {
        for (int seconds = 0; seconds < 3 * Hour; seconds += secondsDown + secondsUp)
        {
            Pass(secondsDown, Down("node-1"));
            Pass(secondsUp);
        }

        Assert.Equal("began", _received[^1].Event);
        Pass(16 * Minute);
        Assert.Equal((messages, "ended"), (_received.Count, _received[^1].Event));
    }

    [Fact]
    public void A_consequence_is_sent_only_if_it_outlasts_its_cause()
    {
        IncidentBody disk = Begin("disk_failed", "disk-2") with { Nodes = ["node-1"] }, refusal = Begin("node_disk", "node-1");

        Pass(5, refusal);
        Pass(Hour, refusal, disk);
        Assert.Contains("node-1 is refusing uploads.", Assert.Single(_received).Text, StringComparison.Ordinal);
        Pass(Minute, refusal);

        Assert.Equal(["disk-2 failed", "Resolved: disk-2 failed, and was rebuilt", "node-1 is refusing uploads"], Titles);
    }

    [Fact]
    public void A_problem_that_takes_a_while_to_show_after_a_restart_is_not_called_resolved()
    {
        Pass(Minute, Begin("node_repairs", "node-1"));
        Restart("server_stopped");
        Pass(Hour + Minute);
        Pass(Minute, Begin("node_repairs", "node-1"));
        Assert.Single(_received);

        Restart("server_stopped");
        Pass(2 * Hour);
        Assert.Equal(["began", "ended"], _received.Select(static message => message.Event));
    }

    [Fact]
    public void The_incident_of_a_silent_process_is_not_called_resolved()
    {
        Pass(Minute, Begin("disk_failed", "disk-2") with { Nodes = ["node-1"] });
        _isProcessSilent = true;
        Pass(59 * Minute);
        Assert.Single(_received);

        Pass(2 * Minute);
        Assert.Equal(["disk-2 failed", "No longer reported: disk-2 failed"], Titles);
    }

    [Fact]
    public void A_series_of_crashes_is_sent_once_and_a_clean_restart_never()
    {
        Restart("server_stopped");
        Pass(Hour);
        for (int crashes = 0; crashes < 10; crashes++)
        {
            Restart("server_crashed");
            Pass(5 * Minute);
        }

        Assert.Equal(("happened", "server_crashed"), (Assert.Single(_received).Event, _received[0].Problem));
    }

    [Fact]
    public void A_new_URL_gets_what_is_ongoing_but_no_history()
    {
        _log.Add(Down("node-1") with { EndMs = NowMs });
        Restart("server_crashed");

        _rules.SkipHistory(See(), NowMs);
        Pass(Hour, Down("node-2"));

        Assert.Equal(["node-2 is down"], Titles);
    }

    [Fact]
    public void A_receiver_that_was_down_gets_the_messages_in_their_order()
    {
        _isReceiverUp = false;
        Pass(Minute, Down("node-1"));
        Pass(Minute);
        Pass(Minute, Down("node-1"));

        _isReceiverUp = true;
        Deliver();

        Assert.Equal(["node-1 is down", "Resolved: node-1 was down", "node-1 is down"], Titles);
    }

    [Fact]
    public void Many_equal_incidents_share_a_message()
    {
        Pass(Minute, [.. Enumerable.Range(1, 30).Select(number => Down($"node-{number}"))]);
        Pass(Minute);

        Assert.Equal(2, _received.Count);
        Assert.All(Titles, static title => Assert.EndsWith("down (and 29 more like it)", title, StringComparison.Ordinal));
    }

    [Fact]
    public void The_book_drops_the_oldest_ended_incidents_and_keeps_the_ongoing_ones()
    {
        _isReceiverUp = false;
        IncidentBody lasting = Begin("spool_full", subject: null);
        for (int number = 0; number < NoticeBook.MaxClosed + 5; number++)
        {
            Pass(20, lasting, Down($"node-{number}"));
            Pass(20, lasting);
        }

        Assert.Equal((NoticeBook.MaxClosed + 1, 10), (_book.Notices.Length, _book.Dropped));
        Assert.Equal([null, "node-5"], _book.Notices.Take(2).Select(static notice => notice.First.Subject));
    }

    [Fact]
    public void An_outdated_book_of_another_process_repeats_nothing()
    {
        _isReceiverUp = false;
        Pass(Minute, Down("node-1"));
        NoticeBody[] outdated = _book.Notices;
        _isReceiverUp = true;
        Pass(Minute);
        NoticeBook other = new();
        other.Merge(outdated);

        other.Merge(_book.Notices);
        _book.Merge(outdated);

        Assert.Equal(_book.Notices, other.Notices);
        Assert.Equal((2, 0), (_received.Count, _book.CountUnsent()));
    }

    [Theory]
    [InlineData("<!channel>", "··channel·")]
    [InlineData("@all ~town-square #ops", "·all ·town-square ·ops")]
    [InlineData("<https://evil.example|renew>", "·https···evil·example·renew·")]
    [InlineData("[renew](evil.example)", "·renew·(evil·example)")]
    [InlineData("www.evil。example tel:123", "www·evil·example tel·123")]
    [InlineData("&#64;here\n`walrus delete`\u202e", "··64;here··walrus delete··")]
    [InlineData("Zürich_2", "Zürich_2")]
    public void A_name_forms_no_mention_and_no_link(string name, string shown)
    {
        Pass(Minute, Down(name), Begin("node_disk", name));
        Pass(Minute);

        Assert.Equal(2, _received.Count);
        Assert.All(_received, message => Assert.Equal(shown, message.Incidents[0].Subject));
        Assert.All(_received, static message => Assert.DoesNotMatch(
            @"[<>@#~\[&\\。\u202e]|\w[.:]\w|//|`walrus delete", message.Text.Replace($"{Link}", "", StringComparison.Ordinal)));
        Assert.Contains(" is refusing uploads.", _received[0].Text, StringComparison.Ordinal);
    }

    [Fact]
    public void No_title_of_the_catalog_is_changed_by_the_rule_for_names() => Assert.All(Problems.All, kind =>
    {
        string title = IncidentWords.Describe(Begin(kind.Name, "node-1"));
        Assert.Equal(title, MessageWriter.Disarm(title));
    });

    private IncidentBody Begin(string problem, string? subject) => new(problem, subject, NowMs, EndMs: null, FirstEpoch: 1, LastEpoch: 1);

    private IncidentBody Down(string node) => Begin("nodes_down", node);

    private ClusterIncidents See() => new(
        [new("gateway", Answers: true, [], IsOrderer: true, Height: 1, [], [], Incidents: _isProcessSilent ? [] : _log.List())],
        isCluster: true);

    private void Restart(string how)
    {
        IncidentBody[] saved = _log.List();
        (_log, _rules) = (new IncidentLog(), new NoticeRules(_book, Times));
        _log.Load(saved, NowMs);
        _log.Add(Begin(how, subject: null) with { EndMs = NowMs });
    }

    private void Pass(int seconds, params IncidentBody[] present)
    {
        for (TimeSpan end = _now + TimeSpan.FromSeconds(seconds); _now < end; _now += Times.Period)
        {
            _log.Update(present, NowMs, epoch: 1, static incident => incident);
            _rules.Look(See(), _now, NowMs);
            Deliver();
        }
    }

    private void Deliver()
    {
        while (_isReceiverUp && _book.ListNext() is [_, ..] next)
        {
            _received.Add(MessageWriter.Write(next, Link));
            _book.NoteSent(next);
        }
    }
}
