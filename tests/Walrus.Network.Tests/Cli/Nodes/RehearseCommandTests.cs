using Walrus.Client.Http;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli.Nodes;

public sealed class RehearseCommandTests
{
    [Fact]
    public void A_rehearsal_needs_a_node() => CliRun.Of("node", "rehearse", "--admin-token-file", "token").AssertFails(2, "NODE");

    [Fact]
    public void A_stranger_without_a_token_is_told_where_to_run_the_command()
    {
        using TestGateway gateway = new();
        gateway.Answer(
            "/admin/v1/rehearsals/node-3",
            new ErrorEnvelope(ErrorStatus.Unauthenticated, "ADMIN_TOKEN_REQUIRED", ErrorDomains.Daemon, ""));
        CliRun.Of(gateway, "node", "rehearse", "node-3").AssertFails(1, "needs an admin token", "Run this on the server");
    }

    [Fact]
    public void The_gateways_error_is_shown_for_an_unknown_node()
    {
        using TemporaryFolder folder = new();
        File.WriteAllText(folder.Of("token"), "a-token-of-this-test\n");
        using TestGateway gateway = new();
        gateway.Answer(
            "/admin/v1/rehearsals/30",
            new ErrorEnvelope(ErrorStatus.NotFound, "NODE_NOT_FOUND", ErrorDomains.Ledger, "there is no node 30 in this network"));
        CliRun.Of(gateway, "node", "rehearse", "30", "--admin-token-file", folder.Of("token"))
            .AssertFails(1, "there is no node 30", "Check the node's name or index");
    }

    [Fact]
    public void The_report_includes_the_blob_count_and_the_missing_blobs()
    {
        CliRun run = Rehearse("token", """{"blobs":2,"shards":3,"failing":[7],"lacking":["abc"]}""");
        Assert.Equal((2, "abc"), (run.Json().GetProperty("blobs").GetInt32(), run.Json().GetProperty("lacking")[0].GetString()));
    }

    [Theory]
    [InlineData(4999, "met")]
    [InlineData(5001, "missed")]
    public void The_report_compares_the_time_needed_with_the_time_allowed(int needed, string deadline)
    {
        CliRun run = Rehearse("token", $$"""{"blobs":2,"shards":3,"failing":[],"lacking":[],"neededMs":{{needed}},"allowedMs":5000}""");
        Assert.Equal(deadline, run.Json().GetProperty("deadline").GetString());
    }

    [Theory]
    [InlineData("token", null, "cannot be reached")]
    [InlineData("token", "<html>", "not a rehearsal report")]
    [InlineData("token", "{}", "'blobs' is missing")]
    [InlineData("two\nlines", "{}", "one line of text")]
    public void A_wrong_URL_or_invalid_token_file_produces_a_helpful_error(string token, string? answer, string cause) =>
        Rehearse(token, answer).AssertFails(1, cause);

    private static CliRun Rehearse(string token, string? answer)
    {
        using TemporaryFolder folder = new();
        File.WriteAllText(folder.Of("token"), token);
        using TestGateway gateway = new();
        gateway.Answer("/admin/v1/rehearsals/0", answer ?? "");
        return CliRun.Of(
            answer is null ? TestGateway.Unreachable : gateway, "node", "rehearse", "0",
            "--admin-token-file", folder.Of("token"), "--json");
    }
}
