using Walrus.Client.Http;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli.Accounts;

/// <summary>Tests the commands that show, receive and send an account's WAL.</summary>
public sealed class WalCommandTests(LiveNetwork network) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task WAL_is_received_and_sent()
    {
        string rich = await network.CreateWalletAsync(wal: 10);
        string wallet = _folder.Of("new.key"),
            address = CliRun.Of("generate-wallet", "--path", wallet, "--json").Json().GetProperty("walletAddress").GetString()!;
        Assert.Equal(0, await BalanceAsync(wallet));
        (await network.RunAsync("send-wal", "--to", address, "--amount", "1", "--wallet", wallet))
            .AssertFails(1, "the account has never received WAL (ACCOUNT_NOT_FOUND)", "walrus get-wal");
        Assert.Equal(
            "Sent: 2.5 WAL", (await network.RunAsync("send-wal", "--to", address, "--amount", "2.5", "--wallet", rich)).Out.Trim());
        Assert.Equal("Received: 1 WAL", (await network.RunAsync("get-wal", "--wallet", wallet)).Out.Trim());
        Assert.Equal(3_500_000_000, await BalanceAsync(wallet));
        Assert.Equal($"address  {address}\nbalance  3.5 WAL\nnonce    0\n", (await network.RunAsync("balance", "--wallet", wallet)).Out);
        (await network.RunAsync("send-wal", "--to", address, "--amount", "8", "--wallet", rich))
            .AssertFails(1, "does not have enough WAL", "Nothing was spent");
    }

    [Theory]
    [InlineData("0x12")]
    [InlineData("12")]
    [InlineData("0x123456789012345678901234567890123456789012345678901234567890123")]
    public void Sending_to_a_truncated_address_is_rejected(string address) =>
        CliRun.Of("send-wal", "--to", address, "--amount", "1").AssertFails(2, $"Invalid value '{address}' for --to");

    [Fact]
    public async Task The_id_of_an_object_is_not_taken_for_an_account()
    {
        string node = $"{(await network.GetAsync()).Nodes[1].Id}", wallet = await network.CreateWalletAsync(wal: 10);

        (await network.RunAsync("send-wal", "--to", node, "--amount", "1", "--wallet", wallet))
            .AssertFails(1, $"{node} is the id of an object", "Nothing was spent");
        (await network.RunAsync("node-admin", "set-commission-authorized", "--node-id", node, "--address", node, "--wallet", wallet))
            .AssertFails(1, $"{node} is the id of an object");

        Assert.Equal(10_000_000_000, await BalanceAsync(wallet));
    }

    [Fact]
    public async Task Only_an_account_without_stakes_can_be_emptied()
    {
        string wallet = await network.CreateWalletAsync(wal: 3);
        string[] send = ["send-wal", "--to", $"0x{new string('5', 64)}", "--wallet", wallet, "--amount"];
        (await network.RunAsync("stake", "--node", "node-1", "--amount", "3", "--wallet", wallet))
            .AssertFails(1, "must keep 0.001 WAL", "at most 2.999 WAL", "Nothing was spent");
        string stake = (await network.RunAsync("stake", "--node", "node-1", "--wallet", wallet, "--json"))
            .Json()[0].GetProperty("id").GetString()!;

        (await network.RunAsync([.. send, "2"])).AssertFails(1, "must keep 0.001 WAL", "at most 1.999 WAL");
        string[][] others = [["fund-subsidy"], ["read-balance", "deposit"], ["fund-shared-blob", "--shared-blob-obj-id", stake]];
        foreach (string[] other in others)
            (await network.RunAsync([.. other, "--amount", "2", "--wallet", wallet])).AssertFails(1, "must keep 0.001 WAL");
        (await network.RunAsync("withdraw-stake", stake, "--wallet", wallet)).AssertDone();
        (await network.RunAsync([.. send, "3"])).AssertDone();

        Assert.Equal(0, await BalanceAsync(wallet));
    }

    [Fact]
    public async Task Get_wal_suggests_send_wal_if_the_gateway_has_no_faucet()
    {
        using TestGateway gateway = new();
        gateway.Answer(
            "/dev/v1/faucet", new ErrorEnvelope(ErrorStatus.PermissionDenied, "LOOPBACK_ONLY", ErrorDomains.Ledger, "only here"));
        string wallet = await network.CreateWalletAsync();
        CliRun.Of(gateway, "get-wal", "--wallet", wallet).AssertFails(1, "The gateway has no faucet", "walrus send-wal --to 0x");
    }

    private async Task<long> BalanceAsync(string wallet) =>
        (await network.RunAsync("balance", "--wallet", wallet, "--json")).Json().GetProperty("balance").GetInt64();
}
