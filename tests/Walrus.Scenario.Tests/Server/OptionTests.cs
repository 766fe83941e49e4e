using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server;

public sealed class OptionTests
{
    [Theory]
    [InlineData("--shards", "3", "--shards 3")]
    [InlineData("--epoch", "soon", "--epoch soon")]
    [InlineData("--roles", "king", "--roles king")]
    [InlineData("--max-body-size", "much", "--max-body-size much")]
    [InlineData("--gateway-port", "70000", "--gateway-port 70000")]
    [InlineData("--journal", "tape", "--journal tape")]
    [InlineData("--journal", "postgres", "--journal postgres needs a connection string")]
    [InlineData("--slivers", "azure", "--slivers azure needs a connection string")]
    [InlineData("--slivers", "postgres", "--slivers postgres")]
    [InlineData("--scrub-rate", "slowly", "--scrub-rate slowly")]
    [InlineData("--s3-webhooks", "https://app.example/hook?key=secret", "--s3-webhooks: expected")]
    [InlineData("--s3-webhooks", "inbox=https://user:secret@app.example", "--s3-webhooks: expected")]
    [InlineData("--s3-webhook-tokens", "inbox=a long secret", "--s3-webhook-tokens: expected")]
    [InlineData("--s3-webhook-tokens", "inbox=Basic: secret", "--s3-webhook-tokens: expected")]
    [InlineData("--s3-minio-webhooks", "inbox", "--s3-minio-webhooks: expected names")]
    [InlineData("--s3-webhook-tokens", "inbox=secret", "--s3-webhook-tokens: a token is for a name")]
    [InlineData("--s3-buckets", "photos+notify=inbox", "--s3-buckets: notify=inbox needs a URL")]
    public async Task An_invalid_value_is_rejected_with_a_one_line_error(string option, string value, string said)
    {
        using TemporaryFolder data = new();
        Assert.StartsWith(said, await HostedServer.RefusalAsync(["--data", data.Path, option, value]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_invalid_value_prints_only_the_error_and_exits_with_code_2()
    {
        using TemporaryFolder data = new();
        string[] arguments = ["--data", data.Path, "--shards", "3"];
        Assert.Equal((2, await HostedServer.RefusalAsync(arguments)), await ServerProcessHandle.RunToEndAsync(arguments));
    }

    [Fact]
    public async Task An_unknown_option_exits_with_code_2()
    {
        (int exitCode, string output) = await ServerProcessHandle.RunToEndAsync("--sharks", "10");
        Assert.Equal(2, exitCode);
        Assert.Contains("--sharks", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Help_lists_every_option_with_its_default()
    {
        (int exitCode, string output) = await ServerProcessHandle.RunToEndAsync("--help");
        Assert.Equal(0, exitCode);
        foreach (Walrus.Hosting.Options.ServerOption option in Walrus.Hosting.Options.ServerOption.All)
            Assert.Contains($"--{option.Name} ", output, StringComparison.Ordinal);
        Assert.Contains("31415", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_data_folder_cannot_be_opened_by_a_second_process_or_with_another_shard_count()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        await using (HostedServer server = await HostedServer.StartAsync(ports, data.Path, "--nodes", "4", "--shards", "10"))
        {
            (int second, _) = await ServerProcessHandle.RunToEndAsync([.. ServerProcessHandle.Arguments(ServerPorts.Find(), data.Path)]);
            Assert.Equal(2, second);
            await server.StopAsync();
        }

        string refusal = await HostedServer.RefusalAsync(ServerProcessHandle.Arguments(ports, data.Path, "--shards", "100"));
        Assert.StartsWith("--shards", refusal, StringComparison.Ordinal);
    }
}
