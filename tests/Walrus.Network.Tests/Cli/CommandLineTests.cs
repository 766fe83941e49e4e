using Walrus.Cli;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli;

public sealed class CommandLineTests
{
    [Theory]
    [InlineData("nonsense")]
    [InlineData("blob-id")]
    [InlineData("blob-id a b")]
    [InlineData("blob-id a --n-shards")]
    [InlineData("blob-id a --n-shards 3")]
    [InlineData("blob-id a --n-shards 1001")]
    [InlineData("blob-id a --n-shards -7")]
    [InlineData("blob-id a --n-shards 7.0")]
    [InlineData("blob-id a --n-shards 99999999999999999999")]
    [InlineData("blob-id a --n-shards 7 --n-shards 8")]
    [InlineData("blob-id a --nonsense")]
    [InlineData("convert-blob-id")]
    [InlineData("encode a")]
    [InlineData("encode a --n-shards 10 --out")]
    [InlineData("decode a --n-shards 10")]
    [InlineData("decode a --out b")]
    [InlineData("bench encode --n-shards 10")]
    [InlineData("bench encode --n-shards 10 --size -1")]
    [InlineData("bench encode --n-shards 10 --size 1 --repeat 0")]
    [InlineData("bench encode --n-shards 10 --size 1 --threads 0")]
    [InlineData("bench nonsense --n-shards 10 --size 1")]
    public void Usage_errors_point_to_the_help(string arguments) =>
        CliRun.Of(arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)).AssertFails(2, "--help' shows how to use it.");

    [Theory]
    [InlineData("stor file", "There is no command 'stor'. Did you mean 'store'?")]
    [InlineData("version", "There is no command 'version'. Use `walrus --version`.")]
    [InlineData("writ file", "There is no command 'writ'. Did you mean 'write'?")]
    [InlineData("frobnicate file", "There is no command 'frobnicate'.")]
    [InlineData("read-balance shw", "There is no command 'shw'. Did you mean 'show'?")]
    [InlineData("store file --epoch 5", "There is no option '--epoch'. Did you mean '--epochs'?")]
    [InlineData("store --jsno file", "There is no option '--jsno'. Did you mean '--json'?")]
    [InlineData("store -x file", "There is no option '-x'.")]
    [InlineData("blob-id --n-shard 7 file", "There is no option '--n-shard'. Did you mean '--n-shards'?")]
    [InlineData("info --urll http://a", "There is no option '--urll'. Did you mean '--url'?")]
    [InlineData("store -- --epoch", "There is no file '--epoch'.")]
    public void A_misspelled_name_produces_a_single_error(string arguments, string error)
    {
        CliRun run = CliRun.Of(arguments.Split(' '));
        run.AssertFails(2);
        Assert.Equal($"Error: {error}", run.Error.Split('\n')[0]);
        Assert.EndsWith("--help' shows how to use it.", run.Error.Split('\n')[1], StringComparison.Ordinal);
    }

    [Fact]
    public void The_help_hint_uses_the_full_subcommand_name()
    {
        CliRun.Of("read-balance").AssertFails(2, "Choose a command: show, deposit, close, withdraw.", "'walrus read-balance --help'");
        CliRun.Of("read-balance", "deposit").AssertFails(2, "'walrus read-balance deposit --help'");
    }

    [Theory]
    [InlineData("--json --n-shards 7 blob-id file", 2)]
    [InlineData("--json blob-id --n-shards 7 file", 1)]
    [InlineData("--wallet none --json read-balance show", 1)]
    [InlineData("--wallet=none --url http://a list-blobs", 1)]
    [InlineData("--url http://a blob-id -- file", 1)]
    public void Global_options_can_precede_the_command(string arguments, int exitCode) =>
        CliRun.Of(arguments.Split(' ')).AssertFails(exitCode);

    [Theory]
    [InlineData]
    [InlineData("--json")]
    [InlineData("--wallet", "none")]
    public void The_command_list_is_printed_to_standard_error_if_no_command_is_given(params string[] arguments)
    {
        CliRun run = CliRun.Of(arguments);
        Assert.Equal((2, ""), (run.ExitCode, run.Out));
        Assert.Contains("list-blobs", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Help_lists_all_commands()
    {
        CliRun run = CliRun.Of("--help");
        run.AssertDone();
        string commands =
            run.Out[run.Out.IndexOf("Every day:", StringComparison.Ordinal)..run.Out.IndexOf("Options:", StringComparison.Ordinal)];
        string[] names = [.. commands.Split('\n').Skip(1).Where(line => line.StartsWith("  ", StringComparison.Ordinal))
            .Select(line => line.Trim().Split(' ')[0].TrimEnd(','))];
        string[] expected =
        [
            "up", "serve", "store", "read", "list-blobs", "blob-status", "extend", "delete", "s3",
            "publish", "download", "keep", "collection", "site", "evm",
            "store-quilt", "read-quilt", "list-patches-in-quilt",
            "blob-id", "share", "fund-shared-blob", "burn-blobs", "get-blob-attribute", "set-blob-attribute",
            "remove-blob-attribute-fields", "remove-blob-attribute",
            "generate-wallet", "balance", "get-wal", "send-wal", "read-balance",
            "list-nodes", "stake", "list-staked-wal", "request-withdraw-stake", "withdraw-stake", "vote", "fund-subsidy",
            "status", "history", "info", "health", "verify",
            "cluster", "genesis", "operator", "node", "node-admin", "backup", "restore", "notify-test", "token",
            "json", "completion", "register", "encode", "decode", "convert-blob-id", "bench", "bench-table",
        ];
        Assert.Equal(expected, names.Where(name => name.Length > 0 && char.IsAsciiLetterLower(name[0])));
    }

    [Theory]
    [InlineData("blob-id", "--n-shards")]
    [InlineData("encode", "--digests")]
    [InlineData("decode", "--out")]
    [InlineData("bench", "--repeat")]
    public void Command_help_lists_the_options(string command, string option)
    {
        CliRun run = CliRun.Of(command, "--help");
        run.AssertDone();
        Assert.Contains(option, run.Out, StringComparison.Ordinal);
        Assert.Contains("--json", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void A_corrupt_key_file_is_named_in_the_error()
    {
        using TemporaryFolder keys = new();
        string damaged = keys.Write("gateway.account.key", "AAAA"u8.ToArray());
        CliRun.Of("genesis", "--out", keys.Of("genesis"), "--keys", keys.Path, "--nodes", "4", "--n-shards", "7")
            .AssertFails(1, $"'{damaged}' is not an account's key file", "Restore the file");
        Assert.False(File.Exists(keys.Of("genesis")));
    }

    [Fact]
    public void An_existing_genesis_file_is_not_overwritten()
    {
        using TemporaryFolder folder = new();
        string existing = folder.Write("genesis", [1, 2, 3]);
        CliRun.Of("genesis", "--out", existing, "--keys", folder.Of("keys"), "--nodes", "4", "--n-shards", "7")
            .AssertFails(1, $"'{existing}'", "exists", "Choose another name");
        Assert.Equal([1, 2, 3], File.ReadAllBytes(existing));
    }

    [Fact]
    public void Unexpected_exceptions_are_not_converted_to_user_errors() => Assert.Null(Failure.Explain(new InvalidOperationException()));

    [Fact]
    public void Cancellation_is_reported_as_an_interruption() =>
        Assert.Contains("Interrupted", Failure.Explain(new OperationCanceledException())!.Message, StringComparison.Ordinal);
}
