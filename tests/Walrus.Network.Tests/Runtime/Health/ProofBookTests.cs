using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.History;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Runtime.Health;

/// <summary>Makes the last of five nodes fail its proofs.</summary>
public sealed class ProofBookTests
{
    private readonly ChallengeBench _bench = new(nodes: 5, shards: 50);
    private readonly ProofBook _book = new();

    public ProofBookTests() => _bench.Store(2);

    private ObjectId[] Others => [.. Enumerable.Range(0, 4).Select(_bench.Ledger.IdOf)];

    private FailedProofBody? Failure => _book.Find(_bench.Machine, "node-4");

    [Fact]
    public void A_failure_outlasts_an_epoch_without_a_challenge_and_ends_with_the_next_proof()
    {
        _bench.Hold(0, Others);
        Assert.Equal(new FailedProofBody(Epoch: 1, Shards: 10, Unproven: 10, Refuted: 0, HasAnswered: false), Failure);
        End();
        End();
        Assert.Empty(_bench.Machine.Challenge.Failing);
        Assert.Equal(1u, Failure?.Epoch);

        _bench.Hold(0);
        Assert.Null(Failure);
        End();
        Assert.Empty(_book.List(_bench.Machine));
    }

    [Fact]
    public void A_refuted_node_is_cleared_neither_by_a_rehearsal_nor_by_answers_that_can_still_be_disputed()
    {
        _bench.Hold(0);
        foreach (ObjectId node in Others)
            _bench.Ok(node, _bench.Dispute(node, _bench.Ledger.IdOf(4)));
        End();
        _book.NoteRehearsal("node-4", Failure);
        _bench.Hold(0);
        Assert.Equal(new FailedProofBody(Epoch: 1, Shards: 10, Unproven: 10, Refuted: 10, HasAnswered: true), Failure);
        Assert.Equal(0, new MemberState("node-4", 10).After(Failure).Held);

        End();
        Assert.Null(Failure);
    }

    [Fact]
    public void A_repair_does_not_excuse_a_refutation_later_in_the_same_epoch()
    {
        _book.NoteRehearsal("node-4", new FailedProofBody(Epoch: 1, Shards: 10, Unproven: 10, Refuted: 0));

        _bench.Hold(0);
        foreach (ObjectId node in Others)
            _bench.Ok(node, _bench.Dispute(node, _bench.Ledger.IdOf(4)));
        End();

        Assert.Equal(new FailedProofBody(Epoch: 1, Shards: 10, Unproven: 10, Refuted: 10, IsRepaired: false, HasAnswered: true), Failure);
    }

    [Fact]
    public void A_repair_excuses_only_the_failure_before_it()
    {
        _bench.Hold(0, Others);
        End();
        _book.NoteRebuild("node-4", Failure);
        Assert.True(Failure?.IsRepaired);

        _bench.Hold(0, Others);
        Assert.Equal((2u, false), (Failure?.Epoch, Failure?.IsRepaired));
    }

    [Fact]
    public void A_failure_ends_when_the_node_has_left_the_committee()
    {
        for (uint epoch = 1; epoch <= 3; epoch++)
        {
            _bench.Hold(0, Others);
            Assert.Equal(epoch, Failure?.Epoch);
            End();
        }

        Assert.Null(Failure);
    }

    [Fact]
    public void The_advice_leaves_out_a_name_that_a_shell_would_interpret() =>
        Assert.Equal("`walrus node rehearse NAME`", FailedProofBody.FormatRehearsal("$(id)"));

    [Theory]
    [InlineData("/srv/walrus/keys", "walrus node add x --keys /srv/walrus/keys")]
    [InlineData("/it's here", @"walrus node add x --keys '/it'\''s here'")]
    [InlineData(null, "walrus node add x")]
    public void The_advice_names_the_key_folder_so_that_it_can_be_pasted(string? folder, string command) =>
        Assert.Equal(command, new KeyLocation(folder).Fill("walrus node add x --keys DIR"));

    [Fact]
    public void The_reason_of_a_failure_is_kept_although_the_report_of_its_epoch_lacks_the_answers()
    {
        _bench.Hold(0, Others);
        Assert.Equal("no answer", Failure?.GetCause().Describe());
        End();
        Assert.Equal("no answer", Failure?.GetCause().Describe());
        Assert.Equal("no answer, or lacked data", (Failure! with { HasAnswered = null }).GetCause().Describe());
    }

    private void End()
    {
        LedgerEvent[] events = [.. _bench.End().Select(static body => new LedgerEvent(0, 0, 0, 0, body))];
        EpochReportBody report = new EpochEnd(0, 0, events, Mark: null).Report(next: null, node => _bench.Machine.FindNode(node)!.Name);
        _book.Follow(_bench.Machine.Epoch.Value, report.Challenge == EpochReportBody.Held ? report : null);
    }
}
