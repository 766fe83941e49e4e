using System.Text.Json;
using Walrus.Client.S3;
using Walrus.Core.Bcs;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Proofs;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli.Verification;

public sealed class VerifyProofCommandTests
{
    private const string Blob = "bpOPB9e-VpZZPsbEOSvVoCYLDRm0YlsmsCwpk4oIeWQ";
    private static readonly string Example = ExampleFile();

    [Fact]
    public void The_documented_proof_verifies_from_its_genesis()
    {
        JsonElement json = CliRun.Of("verify", "proof", Example, "--genesis", Example, "--json").Json();
        Assert.Equal(Blob, json.GetProperty("blobId").GetString());
        Assert.Equal(
            (11, 15, 3, 2),
            (json.GetProperty("certifiedUntil").GetInt32(), json.GetProperty("height").GetInt32(),
                json.GetProperty("epoch").GetInt32(), json.GetProperty("handovers").GetInt32()));
        Assert.Equal(
            ("certified", "permanent"), (json.GetProperty("availability").GetString(), json.GetProperty("permanence").GetString()));
        CliRun text = CliRun.Of("verify", "proof", Example, "--genesis", Example, "--min-height", "15");
        text.AssertDone();
        Assert.Contains("certifiedUntil  11", text.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void Raw_BCS_files_are_accepted()
    {
        using TemporaryFolder folder = new();
        (byte[] proof, byte[] genesis) = ReadExample();
        CliRun.Of("verify", "proof", folder.Write("proof.bcs", proof), "--genesis", folder.Write("genesis.bcs", genesis)).AssertDone();
    }

    [Fact]
    public void JSON_files_are_accepted_in_any_text_encoding()
    {
        using TemporaryFolder folder = new();
        string expected = CliRun.Of("verify", "proof", Example, "--genesis", Example).Out;
        Assert.StartsWith("The proof is valid: the blob was certified at height 15.", expected, StringComparison.Ordinal);
        foreach (byte[] saved in SavedText.InEveryEncoding($"\r\n{File.ReadAllText(Example)}"))
            Assert.Equal(expected, CliRun.Of("verify", "proof", folder.Write("saved", saved), "--genesis", folder.Of("saved")).Out);
    }

    [Fact]
    public void A_receipt_in_any_text_encoding_produces_a_readable_verdict()
    {
        using TemporaryFolder folder = new();
        DateTimeOffset retention = new(2200, 1, 1, 0, 0, 0, TimeSpan.Zero);
        S3ReceiptBody receipt = new(1, "photos", "a.jpg", "7", 5, "etag", retention, [Blob], [Blob], [ReadExample().Proof]);
        foreach (byte[] saved in SavedText.InEveryEncoding(JsonSerializer.Serialize(receipt, S3Json.Default.S3ReceiptBody)))
        {
            CliRun run = CliRun.Of("verify", "receipt", folder.Write("receipt", saved), "--genesis", Example);
            run.AssertDone();
            Assert.Matches("^The receipt is valid: nobody can delete its blobs before .* UTC. It does not cover .* to 2200-01-01", run.Out);
        }
    }

    [Fact]
    public void An_invalid_proof_is_rejected_with_the_reason()
    {
        using TemporaryFolder folder = new();
        (byte[] proof, byte[] genesis) = ReadExample();
        CliRun.Of("verify", "proof", Example, "--genesis", Example, "--min-height", "16")
            .AssertFails(1, "height 15", "required: height 16");
        CliRun.Of("verify", "proof", Example, "--genesis", Example, "--blob-id", new string('A', 43))
            .AssertFails(1, $"The proof is valid, but for blob {Blob}, not {new string('A', 43)}.");
        CliRun.Of("verify", "proof", folder.Write("cut", proof[..^1]), "--genesis", Example)
            .AssertFails(1, "cut' is not a proof, or it is damaged: ");
        CliRun.Of(
            "verify", "proof", folder.Write("error", """{"error":{"message":"the blob is unknown"}}"""u8.ToArray()), "--genesis", Example)
            .AssertFails(1, "error' contains a gateway error: the blob is unknown");
        CliRun.Of("verify", "proof", folder.Write("json", "{\"proof\":7}"u8.ToArray()), "--genesis", Example)
            .AssertFails(1, "json' is not a proof, or it is damaged: the JSON has no \"proof\"");
        string text = folder.Write("hello.txt", "hello"u8.ToArray());
        CliRun.Of("verify", "proof", text, "--genesis", Example).AssertFails(1, $"Error: '{text}' is not a proof.{Environment.NewLine}");
        CliRun.Of("verify", "proof", Example, "--genesis", text).AssertFails(1, $"Error: '{text}' is not a genesis.{Environment.NewLine}");
        CliRun.Of("verify", "proof", folder.Of("nowhere"), "--genesis", Example).AssertFails(1, "There is no file");

        AvailabilityProof good = BcsFormat.FromBytes<AvailabilityProof>(proof);
        AvailabilityProof skipping = good with { Handovers = [good.Handovers[1]] };
        CliRun.Of("verify", "proof", folder.Write("skip", BcsFormat.ToBytes(skipping)), "--genesis", Example)
            .AssertFails(1, "MissingHandover");
        Genesis other = BcsFormat.FromBytes<Genesis>(genesis) with { Name = "another" };
        CliRun.Of("verify", "proof", Example, "--genesis", folder.Write("other", BcsFormat.ToBytes(other))).AssertFails(1, "WrongNetwork");
    }

    [Theory]
    [InlineData("verify")]
    [InlineData("verify proof")]
    [InlineData("verify proof a --blob-id b")]
    [InlineData("verify proof a --url ftp://b")]
    [InlineData("verify proof a --min-height -1")]
    [InlineData("verify ledger")]
    public void Usage_errors_point_to_the_help(string arguments) =>
        CliRun.Of(arguments.Split(' ')).AssertFails(2, "--help' shows how to use it.");

    [Fact]
    public void An_unreachable_gateway_is_named_in_the_error() =>
        CliRun.Of("verify", "proof", Example, "--url", "http://gateway.test")
            .AssertFailsAfterWarning("http://gateway.test", "cannot be reached", "--url");

    private static (byte[] Proof, byte[] Genesis) ReadExample()
    {
        using JsonDocument json = JsonDocument.Parse(File.ReadAllText(Example));
        return (json.RootElement.GetProperty("proof").GetBytesFromBase64(), json.RootElement.GetProperty("genesis").GetBytesFromBase64());
    }

    private static string ExampleFile() => Repository.Find("docs/examples/availability-proof.json");
}
