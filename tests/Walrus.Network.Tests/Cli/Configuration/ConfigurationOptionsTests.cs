using System.Text;
using System.Text.Json;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli.Configuration;

/// <summary>Tests the official CLI's global options, which every subcommand accepts.</summary>
public sealed class ConfigurationOptionsTests(LiveNetwork network) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_configuration_can_be_given_before_or_after_the_command_or_in_JSON()
    {
        string config = Write(
            $"contexts: {{ test: {{ wallet_config: '{await network.CreateWalletAsync(wal: 3)}', rpc_urls: [http://gateway.test] }} }}");
        JsonElement after =
            (await network.RunAsync("balance", "--json", "--config", config, "--context", "test", "--gas-budget", "500000000")).Json();
        Assert.Equal(3_000_000_000, after.GetProperty("balance").GetInt64());
        JsonElement before = (await network.RunAsync("--config", config, "--gas-budget=1", "--context=test", "--json", "balance")).Json();
        Assert.Equal(after.GetProperty("address").GetString(), before.GetProperty("address").GetString());
        string text = JsonSerializer.Serialize(new { config, context = "test", gasBudget = 1, command = new { balance = new { } } });
        Assert.Equal(
            after.GetProperty("address").GetString(), (await network.RunAsync("json", text)).Json().GetProperty("address").GetString());
    }

    [Fact]
    public async Task An_option_overrides_the_configuration()
    {
        string config = Write("wallet_config: missing.key");
        (await network.RunAsync("balance", "--config", config)).AssertFails(1, $"There is no key file '{_folder.Of("missing.key")}'.");
        (await network.RunAsync("balance", "--config", config, "--wallet", await network.CreateWalletAsync())).AssertDone();
    }

    [Fact]
    public async Task Proposals_are_listed_although_the_configured_key_file_is_missing()
    {
        (await network.RunAsync("vote", "--config", Write("wallet_config: missing.key"))).AssertDone();
        (await network.RunAsync("vote", "--wallet", "mistyped.key")).AssertFails(1, "There is no key file 'mistyped.key'.");
    }

    [Fact, Scenario]
    public async Task An_environment_variable_overrides_the_configuration()
    {
        string config = Write("wallet_config: missing.key\nrpc_urls: [http://gateway.test]");
        Assert.Contains(
            "There is no key file 'of-the-variable'.", await FailAsync("WALRUS_WALLET", "of-the-variable", "balance", "--config", config),
            StringComparison.Ordinal);
        Assert.Contains(
            "Invalid value 'nowhere' for WALRUS_URL", await FailAsync("WALRUS_URL", "nowhere", "info", "--config", config),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Global_options_are_accepted_by_commands_that_do_not_use_them() =>
        CliRun.Of("--wallet", "any", "--config", "any", "convert-blob-id", "5", "--gas-budget", "7", "--encoding-type", "rs2").AssertDone();

    [Fact]
    public void Invalid_global_option_values_are_rejected()
    {
        CliRun.Of("info", "--gas-budget", "much").AssertFails(2, "Invalid value 'much' for --gas-budget");
        CliRun.Of("info", "--trace-cli", "otlp").AssertFails(2, "Invalid value 'otlp' for --trace-cli: expected file=PATH.");
        CliRun.Of("info", "--context", "test").AssertFails(2, "Use --context together with --config.");
        CliRun.Of("info", "--config", "missing.yaml").AssertFails(1, "There is no configuration file 'missing.yaml'.");
    }

    private string Write(string text) => _folder.Write("client_config.yaml", Encoding.UTF8.GetBytes(text));

    /// <summary>
    /// Runs the CLI as a process with an environment variable set, and returns its error output. The command fails before it accesses a
    /// network.
    /// </summary>
    private static async Task<string> FailAsync(string variable, string value, params string[] arguments)
    {
        CommandRun run = await CommandRun.OfAsync(new Dictionary<string, string> { [variable] = value }, arguments);
        Assert.Equal(1, run.ExitCode);
        return run.Error;
    }
}
