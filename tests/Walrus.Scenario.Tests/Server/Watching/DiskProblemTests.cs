using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Payments;
using Walrus.Ledger.Founding;
using Walrus.Network.Support.Server;
using Walrus.Scenario.Tests.Server.Backups;
using Walrus.Storage.Spooling;

namespace Walrus.Scenario.Tests.Server.Watching;

/// <summary>Tests that a server reports file failures in <c>/health</c> for as long as they last.</summary>
public sealed class DiskProblemTests
{
    private static readonly string[] SmallNetwork = ["--nodes", "4", "--shards", "10", "--roles", "node,gateway", "--dev", "true"];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_full_spool_disk_is_reported_until_space_is_freed()
    {
        using TemporaryFolder data = new();
        long free = 0;
        SpoolSpace spool = new(Path.Combine(data.Path, "spool"), freeBytes: _ => Volatile.Read(ref free));
        await using HostedServer server = await StartAsync(data, spool);
        Assert.Contains($"\nspool_full: The disk of {spool.Folder} is full", await QueryAsync(server.Gateway), StringComparison.Ordinal);
        Volatile.Write(ref free, 1 << 30);
        Assert.DoesNotContain("spool_full", await QueryAsync(server.Gateway), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failure_to_save_vouchers_is_reported_until_it_is_fixed()
    {
        using TemporaryFolder data = new();
        (string keys, string vouchers) = (Path.Combine(data.Path, "keys"), Path.Combine(data.Path, "vouchers"));
        // With this long interval, the gateway settles only when a new epoch begins.
        await using HostedServer server = await StartAsync(data, new SettlementOptions { Interval = TimeSpan.FromDays(40) });
        BlobId blob = (await new WalrusTestClient(server.Gateway).StoreAsync(new byte[500], epochs: 20)).BlobId;
        await DevelopmentControls.SetReadPriceAsync(server.Gateway, new KeyRing(keys, seed: null), price: 1000);
        CommandRun read = await HostedCommand.RunAsync(
            "read", $"{blob}", "--out", Path.Combine(data.Path, "read.bin"), "--pay-up-to", "0.000001",
            "--url", $"{server.Gateway.BaseAddress}", "--wallet", Path.Combine(keys, "development.account.key"));
        Assert.True(read.ExitCode == 0, read.Error);

        // Create a folder that makes the next save fail.
        string obstacle = Assert.Single(Directory.GetFiles(vouchers, "*.voucher")) + ".new";
        Directory.CreateDirectory(obstacle);
        await WaitAsync(isReported: true);
        for (int epochs = 0; epochs < 2; epochs++)
            Assert.Contains("\nreads_unsettled: The gateway cannot settle", await AskLaterAsync(), StringComparison.Ordinal);
        Directory.Delete(obstacle);
        await WaitAsync(isReported: false);

        Task WaitAsync(bool isReported) => Until(
            "/health shows the change",
            async () => (await AskLaterAsync()).Contains("reads_unsettled", StringComparison.Ordinal) == isReported,
            () => $"reads_unsettled did not {(isReported ? "begin" : "end")}.");

        async Task<string> AskLaterAsync()
        {
            await DevelopmentControls.AdvanceAsync(server.Gateway, epochs: 1);
            return await QueryAsync(server.Gateway);
        }
    }

    [Fact]
    public async Task A_lost_S3_database_is_reported_right_after_startup()
    {
        await using BackupNetwork network = new();
        await network.StartAsync();
        await network.CreateBucketsAsync();
        await network.PutAsync("/private/file", new byte[10]);
        await network.StopAsync();
        Directory.Delete(Path.Combine(network.Data, "s3"), recursive: true);

        await network.StartAsync();
        Assert.Contains("\ns3_database_outdated: ", await QueryAsync(network.Gateway), StringComparison.Ordinal);
    }

    private static Task<HostedServer> StartAsync<T>(TemporaryFolder data, T replacement) where T : class => HostedServer.StartAsync(
        ServerProcessHandle.Arguments(ServerPorts.Find(), data.Path, SmallNetwork), null, services => services.AddSingleton(replacement));

    private static Task<string> QueryAsync(HttpClient gateway) => gateway.GetStringAsync(new Uri("/health", UriKind.Relative), Cancel);
}
