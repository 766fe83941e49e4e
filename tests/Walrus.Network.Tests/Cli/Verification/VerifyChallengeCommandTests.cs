using System.Text.Json;
using Walrus.Client.Auditing;
using Walrus.Network.Support.Cli.Support;
using Walrus.Support.Blobs;

namespace Walrus.Network.Tests.Cli.Verification;

public sealed class VerifyChallengeCommandTests
{
    [Fact]
    public void The_report_explains_why_each_shard_was_or_was_not_paid()
    {
        using TemporaryFolder folder = new();
        string file = Write(folder, TranscribedChallenge.Create());
        JsonElement json = CliRun.Of("verify", "challenge", file, "--json").Json();
        Assert.Equal(
            (3, 1, 5, 2),
            (json.GetProperty("epoch").GetInt32(), json.GetProperty("rounds").GetInt32(),
                json.GetProperty("shardsPaid").GetInt32(), json.GetProperty("shardsUnpaid").GetInt32()));
        Assert.Equal("refuted", json.GetProperty("shards")[5].GetProperty("outcome").GetString());
        CliRun text = CliRun.Of("verify", "challenge", file);
        text.AssertDone();
        Assert.Contains(
            $"shard 6 of {TranscribedChallenge.Node(3)}: not paid: committed to no answers", text.Out, StringComparison.Ordinal);
        foreach (byte[] saved in SavedText.InEveryEncoding(File.ReadAllText(file)))
            Assert.Equal(text.Out, CliRun.Of("verify", "challenge", folder.Write("saved", saved)).Out);
    }

    [Fact]
    public void An_invalid_transcript_is_rejected_with_the_reason()
    {
        using TemporaryFolder folder = new();
        ChallengeTranscript transcript = TranscribedChallenge.Create();
        CliRun.Of("verify", "challenge", Write(folder, transcript with { Epoch = 4 }))
            .AssertFails(1, "the next in the network's chain", "forged or damaged");
        CliRun.Of("verify", "challenge", folder.Write("hello.txt", "hello"u8.ToArray()))
            .AssertFails(1, "hello.txt' is not a transcript, or it is damaged in line 1.");
        CliRun.Of("verify", "challenge", folder.Write("error", """{"error":{"message":"there is no transcript of epoch 1"}}"""u8.ToArray()))
            .AssertFails(1, "error' contains a gateway error: there is no transcript of epoch 1");
        CliRun.Of("verify", "challenge", folder.Of("nowhere")).AssertFails(1, "There is no file");
        CliRun.Of("verify", "challenge").AssertFails(2, "--help' shows how to use it.");
    }

    private static string Write(TemporaryFolder folder, ChallengeTranscript transcript)
    {
        using MemoryStream json = new();
        transcript.Write(json);
        return folder.Write("transcript.json", json.ToArray());
    }
}
