using System.Globalization;
using System.IO.Pipes;
using System.Text.Json;
using Walrus.Network.Support.Cli.Support;
using Walrus.Support.Vectors;

namespace Walrus.Network.Tests.Cli.Blobs;

public sealed class BlobIdCommandTests
{
    [Fact]
    [Trait("Category", "Vectors")]
    public void Small_blob_ids_match_the_test_vectors()
    {
        using TemporaryFolder folder = new();
        foreach (BlobCase blob in SmallVectors.All)
        {
            CliRun run = CliRun.Of("blob-id", folder.Write(blob), "--n-shards", blob.NShards.ToString(CultureInfo.InvariantCulture));
            run.AssertDone();
            Assert.True(blob.BlobId + Environment.NewLine == run.Out, $"{blob}: {run.Out}");
        }
    }

    [Fact]
    [Trait("Category", "Vectors")]
    public void The_shard_count_defaults_to_that_of_the_public_networks()
    {
        using TemporaryFolder folder = new();
        BlobCase blob = SmallVectors.OfPublicNetwork;
        CliRun run = CliRun.Of("blob-id", folder.Write(blob));
        Assert.Equal((0, blob.BlobId), (run.ExitCode, run.Out.Trim()));
        Assert.StartsWith("Note: computed for 1000 shards, ", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void The_shard_count_is_read_from_the_given_gateway()
    {
        using TemporaryFolder folder = new();
        using TestGateway gateway = new();
        gateway.Answer("/v1/ledger/info", TestGateway.Info(shards: 301, maxEpochsAhead: 53));
        string file = folder.Write("file", [1, 2, 3]);
        CliRun run = CliRun.Of(gateway, "blob-id", file, "--url", "http://gateway.test");
        run.AssertDone();
        Assert.Equal(CliRun.Of("blob-id", file, "--n-shards", "301").Out, run.Out);
        CliRun.Of("blob-id", file, "--url", "http://gateway.test").AssertFails(1, "http://gateway.test", "cannot be reached", "--n-shards");
    }

    [Fact]
    public void The_default_gateway_is_queried_if_no_URL_is_given()
    {
        using TemporaryFolder folder = new();
        using TestGateway gateway = new();
        gateway.Answer("/v1/ledger/info", TestGateway.Info(shards: 301, maxEpochsAhead: 53));
        string file = folder.Write("file", [1, 2, 3]);
        CliRun run = CliRun.Of(gateway, "blob-id", file);
        run.AssertDone();
        Assert.Equal(CliRun.Of("blob-id", file, "--n-shards", "301").Out, run.Out);
    }

    [Fact]
    public void Json_has_the_official_fields()
    {
        using TemporaryFolder folder = new();
        BlobCase blob = SmallVectors.Full.First(blob => blob.Size > 0);
        string path = folder.Write(blob);
        JsonElement json = CliRun.Of("blob-id", path, "--json", "--n-shards", $"{blob.NShards}").Json();
        Assert.Equal(["blobId", "file", "unencodedLength", "encodingType"], json.EnumerateObject().Select(field => field.Name));
        Assert.Equal(blob.BlobId, json.GetProperty("blobId").GetString());
        Assert.Equal(path, json.GetProperty("file").GetString());
        Assert.Equal(blob.Size, json.GetProperty("unencodedLength").GetInt64());
        Assert.Equal("RS2", json.GetProperty("encodingType").GetString());
    }

    [Fact]
    [LinuxOnly]
    public void Piped_input_is_read_completely()
    {
        BlobCase blob = SmallVectors.Full.First(blob => blob.Size > 1000);
        AnonymousPipeServerStream pipe = new(PipeDirection.Out);
        using FileStream reader = new($"/dev/fd/{pipe.GetClientHandleAsString()}", FileMode.Open, FileAccess.Read);
        pipe.Write(blob.Generator.Bytes(blob.Size));
        pipe.DisposeLocalCopyOfClientHandle();
        pipe.Dispose();
        CliRun run = CliRun.Of("blob-id", $"/dev/fd/{reader.SafeFileHandle.DangerousGetHandle()}", "--n-shards", $"{blob.NShards}");
        Assert.Equal(blob.BlobId, run.Out.Trim());
    }

    [Fact]
    public void A_file_that_reports_the_wrong_length_is_read_completely()
    {
        // Linux reports a length of zero for this file.
        if (!File.Exists("/proc/version"))
            return;
        using TemporaryFolder folder = new();
        CliRun run = CliRun.Of("blob-id", "/proc/version", "--n-shards", "4", "--json");
        Assert.Equal(
            CliRun.Of("blob-id", folder.Write("copy", File.ReadAllBytes("/proc/version")), "--n-shards", "4").Out.Trim(),
            run.Json().GetProperty("blobId").GetString());
    }

    [Fact]
    public void A_dash_reads_from_standard_input()
    {
        using TemporaryFolder folder = new();
        string file = folder.Write("file", "from a pipe"u8.ToArray());
        CliRun run = CliRun.OfInput("from a pipe", "blob-id", "-", "--n-shards", "4");
        run.AssertDone();
        Assert.Equal(CliRun.Of("blob-id", file, "--n-shards", "4").Out, run.Out);
    }

    [Fact]
    public void A_name_starting_with_an_at_sign_is_not_treated_as_a_response_file()
    {
        using TemporaryFolder folder = new();
        string path = folder.Write("@list", [1, 2, 3]);
        CliRun.Of("blob-id", path, "--n-shards", "4").AssertDone();
        CliRun.Of("blob-id", "@no-such-list", "--n-shards", "4").AssertFails(1, "'@no-such-list'");
    }

    [Fact]
    public void A_missing_file_or_a_folder_produces_a_helpful_error()
    {
        using TemporaryFolder folder = new();
        CliRun.Of("blob-id", folder.Of("nothing")).AssertFails(1, "There is no file", "nothing", "Check the path");
        CliRun.Of("blob-id", folder.Of("no/where")).AssertFails(1, "There is no file");
        CliRun.Of("blob-id", folder.Path).AssertFails(1, "is a folder", "walrus store-quilt --paths");
    }

    [Theory]
    [InlineData(393_205, "100 shards can hold it: --n-shards 100")]
    [InlineData(200_000_000, "301 shards can hold it: --n-shards 301")]
    [InlineData(2_000_000_000, "1000 shards can hold it: --n-shards 1000")]
    [InlineData(14_600_000_000, "Split the file")]
    public void The_error_for_an_oversized_blob_suggests_a_sufficient_shard_count(long size, string advice)
    {
        using TemporaryFolder folder = new();
        string path = folder.Of("sparse");
        using (FileStream file = File.Create(path))
            file.SetLength(size);
        CliRun.Of("blob-id", path, "--n-shards", "4").AssertFails(1, $"{size} bytes", "393204", advice);
    }
}
