using System.Text.Json;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli.Accounts;

public sealed class GenerateWalletCommandTests(LiveNetwork network) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_new_account_can_own_blobs()
    {
        string wallet = _folder.Of("wallet.key");
        JsonElement made = CliRun.Of("generate-wallet", "--path", wallet, "--json").Json();
        Assert.Equal(wallet, made.GetProperty("path").GetString());
        Assert.Contains("owns no blobs", (await network.RunAsync("list-blobs", "--wallet", wallet)).Error, StringComparison.Ordinal);
        CliRun stored = await network.RunAsync("store", _folder.Write("file", [8]), "--wallet", wallet);
        stored.AssertDone();
        Assert.Single((await network.RunAsync("list-blobs", "--wallet", wallet, "--json")).Json().EnumerateArray());
        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(wallet));
    }

    [Fact]
    public async Task The_official_command_name_and_faucet_flags_create_a_funded_wallet()
    {
        string wallet = _folder.Of("client.yaml");
        CliRun made = await network.RunAsync(
            "generate-sui-wallet", "--path", wallet, "--sui-network", "localnet", "--use-faucet", "--faucet-timeout", "1min");
        made.AssertDone();
        Assert.Contains("balance   1 WAL", made.Out, StringComparison.Ordinal);
        Assert.Equal(
            1_000_000_000, (await network.RunAsync("balance", "--wallet", wallet, "--json")).Json().GetProperty("balance").GetInt64());
        string poor = _folder.Of("poor.key");
        CliRun.Of("generate-wallet", "--path", poor, "--use-faucet")
            .AssertFails(1, $"its key is in '{poor}', but it got no WAL", "cannot be reached");
    }

    [Fact]
    public void An_existing_key_file_is_not_overwritten()
    {
        string existing = _folder.Write("wallet.key", [1]);
        CliRun.Of("generate-wallet", "--path", existing).AssertFails(1, "exists", "Choose another name");
        Assert.Equal([1], File.ReadAllBytes(existing));
    }
}
