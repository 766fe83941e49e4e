using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Scenario.Tests.Server;

/// <summary>Tests that a production server with the treasury's key refills its own S3 account.</summary>
public sealed class RefillTests : IDisposable
{
    private readonly TemporaryFolder _data = new();
    private readonly ServerPorts _ports = ServerPorts.Find();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private KeyRing Keys => new(Path.Combine(_data.Path, "keys"), seed: null);

    public void Dispose() => _data.Dispose();

    [Fact]
    public async Task An_empty_account_is_refilled_and_a_restart_does_not_reset_the_cap()
    {
        await using (HostedServer server = await HostedServer.StartAsync(Arguments(), environment: null))
        {
            S3Probe s3 = new(_data.Path);
            await s3.SendAsync(HttpMethod.Put, "/photos");
            await EmptyAccountAsync(server);
            await s3.SendAsync(HttpMethod.Put, "/photos/first", new byte[300_000]);
            Assert.Single(server.Log, static line => line.Contains("Moved 1000 WAL from the treasury", StringComparison.Ordinal));
        }

        await using HostedServer restarted = await HostedServer.StartAsync(Arguments("--s3-refill", "1000"), environment: null);
        await EmptyAccountAsync(restarted);
        string refusal = await new S3Probe(_data.Path).SendAsync(HttpMethod.Put, "/photos/2", new byte[300_000], HttpStatusCode.Forbidden);
        Assert.Contains("QuotaExceeded", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_damaged_treasury_key_blocks_startup_only_if_the_s3_refill_option_is_set()
    {
        await (await HostedServer.StartAsync(Arguments(), environment: null)).StopAsync();
        await File.WriteAllTextAsync(Keys.AccountFile("treasury")!, "damaged", Cancel);
        string refusal = await HostedServer.RefusalAsync(Arguments("--s3-refill", "5000"));
        Assert.StartsWith("--s3-refill needs the treasury's key", refusal, StringComparison.Ordinal);

        await using HostedServer server = await HostedServer.StartAsync(Arguments("--fee-budget", "8"), environment: null);
        string health = await server.Gateway.GetStringAsync(new Uri("/health", UriKind.Relative), Cancel);
        Assert.Contains("s3_refill_off", health, StringComparison.Ordinal);
        Assert.Equal(2 * SpendingDependencies.Wal, server.Services.GetRequiredService<FeeLimit>().Budget.Available);
    }

    [Fact]
    public async Task A_cap_that_is_not_a_multiple_of_the_installment_is_rejected() =>
        Assert.Contains("a multiple of 1000", await HostedServer.RefusalAsync(Arguments("--s3-refill", "1500")), StringComparison.Ordinal);

    private static async Task<bool> TryBurnAllAsync(HostedServer server, Ed25519Account account)
    {
        ulong balance = server.Services.GetRequiredService<LedgerReplica>().Read(machine => machine.FindAccount(account.Address)!.Balance);
        AccountSubmitter submitter = server.Services.GetRequiredService<AccountSubmitters>().For(account);
        TransactionBuilder burn = new TransactionBuilder().Add(new BurnWal(balance));
        // S3 may pay for a snapshot at the same moment.
        return await Record.ExceptionAsync(() => submitter.SubmitAsync(burn, Cancel)) is null;
    }

    private async Task EmptyAccountAsync(HostedServer server) =>
        await Until("the account of S3 is empty", () => TryBurnAllAsync(server, Ed25519Account.FromSeed(Keys.Buckets())));

    private IEnumerable<string> Arguments(params string[] more) => ServerProcessHandle.Arguments(
        _ports, _data.Path, ["--dev", "false", "--nodes", "4", "--shards", "10", "--s3-port", $"{FreePorts.Take()}", .. more]);
}
