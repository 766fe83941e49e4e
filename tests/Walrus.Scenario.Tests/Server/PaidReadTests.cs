using System.Text.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Founding;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server;

/// <summary>Tests paid reads when the gateway is killed before it settles them.</summary>
public sealed class PaidReadTests
{
    [Fact]
    public async Task Paid_reads_are_settled_even_if_the_gateway_is_killed()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        byte[] bytes = new byte[50_000];
        new Random(5).NextBytes(bytes);
        string url = $"http://127.0.0.1:{ports.Gateway}";
        string wallet = Path.Combine(data.Path, "keys", "development.account.key");
        string file = Path.Combine(data.Path, "read.bin");
        await using (ServerProcessHandle server = await ServerProcessHandle.StartAsync(ports, data.Path, "--nodes", "4", "--shards", "7"))
        {
            BlobId blob = (await new WalrusTestClient(server.Gateway).StoreAsync(bytes, epochs: 20)).BlobId;
            CommandRun free = await HostedCommand.RunAsync("read", blob.ToString(), "--json", "--url", url);
            Assert.Equal(bytes, Json(free).GetProperty("blob").GetBytesFromBase64());
            await DevelopmentControls.SetReadPriceAsync(
                server.Gateway, new KeyRing(Path.Combine(data.Path, "keys"), seed: null), price: 1000);

            CommandRun unpaid = await HostedCommand.RunAsync("read", blob.ToString(), "--out", file, "--url", url);
            Assert.True(unpaid.ExitCode == 1, unpaid.Error);
            Assert.Contains("--pay-up-to 0.000001", unpaid.Error, StringComparison.Ordinal);
            Assert.False(File.Exists(file));
            JsonElement paid = Json(await HostedCommand.RunAsync(
                "read", blob.ToString(), "--out", file, "--pay-up-to", "0.000001", "--json", "--url", url, "--wallet", wallet));
            Assert.Equal((1000, 1000), (paid.GetProperty("cost").GetInt32(), paid.GetProperty("deposited").GetInt32()));
            Assert.Equal(bytes, await File.ReadAllBytesAsync(file));
            JsonElement balance = Json(await HostedCommand.RunAsync(
                "read-balance", "deposit", "--amount", "0.5", "--json", "--url", url, "--wallet", wallet));
            Assert.Equal(bytes.Length, balance.GetProperty("deliveredBytes").GetInt32());
            Assert.Equal(0, balance.GetProperty("settledBytes").GetInt32());
            await server.KillAsync();
        }

        await using HostedServer again = await HostedServer.StartAsync(ports, data.Path);
        await foreach (LedgerEventAnswer item in new LedgerEventFeed(new LedgerClient(again.Gateway), TimeProvider.System)
            .FollowAsync(0, ["VoucherSettled"]))
        {
            Assert.Equal("1000", item.Fields.GetProperty("cost").ToString());
            break;
        }

        JsonElement settled = Json(await HostedCommand.RunAsync("read-balance", "show", "--json", "--url", url, "--wallet", wallet));
        Assert.Equal(
            (bytes.Length, 500_000_000), (settled.GetProperty("settledBytes").GetInt32(), settled.GetProperty("balance").GetInt32()));
        int from = Json(await HostedCommand.RunAsync("read-balance", "close", "--json", "--url", url, "--wallet", wallet))
            .GetProperty("withdrawableFrom").GetInt32();
        CommandRun early = await HostedCommand.RunAsync("read-balance", "withdraw", "--url", url, "--wallet", wallet);
        Assert.True(early.ExitCode == 1, early.Error);
        Assert.Contains("EChannelNotClosed", early.Error, StringComparison.Ordinal);
        await DevelopmentControls.AdvanceAsync(
            again.Gateway, (uint)from - (await new LedgerClient(again.Gateway).GetInfoAsync()).Epoch.Value);
        JsonElement withdrawn = Json(await HostedCommand.RunAsync("read-balance", "withdraw", "--json", "--url", url, "--wallet", wallet));
        Assert.Equal(500_000_000, withdrawn.GetProperty("withdrawn").GetInt32());
        await again.StopAsync();
    }

    private static JsonElement Json(CommandRun run)
    {
        Assert.True(run.ExitCode == 0, run.Error);
        return JsonElement.Parse(run.Out);
    }
}
