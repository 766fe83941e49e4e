using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Walrus.Client.Auditing;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Support.Blobs;

namespace Walrus.Client.Tests.Auditing;

public sealed class ChallengeAuditTests
{
    private static readonly ChallengeTranscript Transcript = TranscribedChallenge.Create();

    private static TranscriptRound Round => Transcript.Rounds[0];

    public static TheoryData<string, string> Forgeries => new()
    {
        { "nonce", "did not sign" },
        { "quorum", "before a quorum" },
        { "preimage", "the next in the network's chain" },
        { "seed", "has the seed" },
        { "windows", "does not challenge blob" },
        { "order", "out of order" },
        { "answers", "did not commit to" },
        { "values", "not behind its answer" },
        { "symbol", "shows no symbol" },
        { "holder", "does not hold it" },
        { "settlement", "settlement does not match" },
        { "committee", "twice in the committee" },
    };

    [Fact]
    public void Report_explains_why_each_shard_was_or_was_not_paid()
    {
        ChallengeAuditReport report = ChallengeAudit.Verify(Transcript);
        Assert.Equal((3u, 1, true), (report.Epoch.Value, report.Rounds, report.Applied));
        Assert.Equal(
            [
                ShardOutcome.Proven, ShardOutcome.Proven, ShardOutcome.Proven, ShardOutcome.Proven,
                ShardOutcome.Proven, ShardOutcome.Refuted, ShardOutcome.NotCommitted,
            ],
            report.Shards.Select(shard => shard.Outcome));
        Assert.Equal([true, true, true, true, true, false, false], report.Shards.Select(shard => shard.IsPaid));
        Assert.Equal("committed in round 1", report.Shards[0].Reason);
        Assert.Equal(
            "committed in round 1; disputed by nodes with 3 shards, where up to 2 may be wrong; 1 of 1 disputes shown are right",
            report.Shards[5].Reason);
        Assert.Equal("committed to no answers", report.Shards[6].Reason);
    }

    [Fact]
    public void Transcript_round_trips_through_JSON()
    {
        using MemoryStream json = new(), again = new();
        Transcript.Write(json);
        json.Position = 0;
        ChallengeTranscript.Read(json).Write(again);
        Assert.Equal(Encoding.UTF8.GetString(json.ToArray()), Encoding.UTF8.GetString(again.ToArray()));
        json.Position = 0;
        Assert.Equal(ChallengeAudit.Verify(Transcript).Shards, ChallengeAudit.Verify(ChallengeTranscript.Read(json)).Shards);
    }

    [Theory]
    [InlineData("null")]
    [InlineData("[]")]
    [InlineData("{}")]
    [InlineData("{\"networkId\":\"00\"}")]
    public void JSON_that_is_not_a_transcript_is_rejected(string json) =>
        Assert.Throws<JsonException>(() => ChallengeTranscript.Read(new MemoryStream(Encoding.UTF8.GetBytes(json))));

    [Theory]
    [MemberData(nameof(Forgeries))]
    public void Forged_transcript_is_detected(string what, string complaint) =>
        Assert.Contains(
            complaint, Assert.Throws<ChallengeAuditException>(() => ChallengeAudit.Verify(Forge(what))).Message, StringComparison.Ordinal);

    [Fact]
    public void Settlement_that_matches_the_evidence_is_accepted()
    {
        TranscriptSettlement settlement = new(Applied: true, [new ShardIndex(5), new ShardIndex(6)]);
        Assert.Equal(7, ChallengeAudit.Verify(Transcript with { Events = Transcript.Events.Add(settlement) }).Shards.Length);
    }

    [Fact]
    public void Disputes_within_the_fault_limit_do_not_refute_a_shard()
    {
        ImmutableArray<TranscriptCommand> commands =
            [
                .. Transcript.Transactions.Where(command => command is not DisputedAnswers),
                new DisputedAnswers(TranscribedChallenge.Node(1), [new ShardIndex(0)]),
            ];
        ShardFinding shard = ChallengeAudit.Verify(Transcript with { Transactions = commands }).Shards[0];
        Assert.Equal((ShardOutcome.Proven, true), (shard.Outcome, shard.IsPaid));
        Assert.Equal("committed in round 1; disputed by nodes with 2 shards, where up to 2 may be wrong", shard.Reason);
    }

    [Fact]
    public void All_shards_are_paid_when_most_are_unproven()
    {
        ImmutableArray<TranscriptCommand> commands =
            [.. Transcript.Transactions.Where(command => command is not CommittedAnswers { Commitments.Length: > 1 })];
        ChallengeAuditReport report = ChallengeAudit.Verify(Transcript with { Transactions = commands });
        Assert.False(report.Applied);
        Assert.All(report.Shards, shard => Assert.True(shard.IsPaid));
        Assert.Contains("fewer than half", report.Shards[0].Reason, StringComparison.Ordinal);
    }

    private static ChallengeTranscript Forge(string what) => what switch
    {
        "nonce" =>
            With<RevealedNonce>(nonce => nonce with { Signature = Transcript.Transactions.OfType<RevealedNonce>().Last().Signature }),
        "quorum" => Transcript with { Transactions = Transcript.Transactions.RemoveAt(0) },
        "preimage" => With<OpenedRound>(opening => opening with { Preimage = Blake2b256.Hash("mine"u8) }),
        "seed" => Transcript with { Events = [((TranscriptOpening)Transcript.Events[0]) with { Seed = default }] },
        "windows" => Transcript with { Events = [((TranscriptOpening)Transcript.Events[0]) with { Eligible = ulong.MaxValue }] },
        "order" => With(Round with { Blobs = [.. Round.Blobs.Reverse()] }),
        "answers" =>
            With(Round with { Answers = Round.Answers.SetItem(3, new TranscriptAnswers(new ShardIndex(3), Round.Answers[4].Answers)) }),
        "values" => With(Round with { Disputes = [Round.Disputes[0] with { OwnValues = new byte[Round.Disputes[0].OwnValues.Length] }] }),
        "symbol" =>
            With(Round with { Disputes = [Round.Disputes[0] with { Symbols = [Round.Disputes[0].Symbols[0] with { Blob = default }] }] }),
        "holder" => With<CommittedAnswers>(answers => answers with { Node = TranscribedChallenge.Node(2) }),
        "settlement" => Transcript with { Events = Transcript.Events.Add(new TranscriptSettlement(Applied: true, [new ShardIndex(6)])) },
        "committee" => Transcript with { Committee = Transcript.Committee.Add(Transcript.Committee[0]) },
        _ => throw new ArgumentOutOfRangeException(nameof(what), what, "No such forgery."),
    };

    private static ChallengeTranscript With(TranscriptRound round) => Transcript with { Rounds = [round] };

    /// <summary>Returns the transcript with the first command of a type changed.</summary>
    private static ChallengeTranscript With<T>(Func<T, T> change) where T : TranscriptCommand
    {
        T first = Transcript.Transactions.OfType<T>().First();
        return Transcript with { Transactions = Transcript.Transactions.Replace(first, change(first)) };
    }
}
