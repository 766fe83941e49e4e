using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Files;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;

namespace Walrus.Scenario.Tests.Server;

/// <summary>Tests how the server handles the ledger's files at startup.</summary>
public sealed class LedgerFolderTests
{
    private static readonly string[] SmallNetwork = ["--nodes", "4", "--shards", "10", "--dev", "true"];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Startup_uses_the_store_and_falls_back_to_the_epoch_snapshot(bool losesStore)
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        BlobId id = await StoreAsync(ports, data.Path, SmallNetwork);
        Assert.Empty(Directory.GetFiles(Path.Combine(data.Path, "ledger", "snapshots")));
        if (losesStore)
            Directory.Delete(State(data.Path), recursive: true);
        await using HostedServer again = await HostedServer.StartAsync(ports, data.Path);
        LedgerReplica replica = again.Services.GetRequiredService<LedgerReplica>();
        Assert.Null(replica.Headers.Find(height: 1));
        Assert.Equal(new byte[500], await new WalrusTestClient(again.Gateway).ReadAsync(id));
        Assert.Equal(losesStore, again.Log.Any(static line => line.Contains("Rebuilding", StringComparison.Ordinal)));
        await again.StopAsync();
    }

    [Fact]
    public async Task The_outcome_of_an_expired_transaction_survives_a_restart()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        await using (HostedServer first = await HostedServer.StartAsync(ports, data.Path, SmallNetwork))
        {
            await DevelopmentControls.AdvanceAsync(first.Gateway, epochs: 3);
            await first.StopAsync();
        }

        await using HostedServer again = await HostedServer.StartAsync(ports, data.Path);
        LedgerArchive archive = again.Services.GetRequiredService<LedgerArchive>();
        Block oldest = (await archive.ReadAsync(1, 20, TestContext.Current.CancellationToken))!
            .First(static block => !block.Transactions.IsEmpty);
        TransactionDigest digest = oldest.Transactions[0].Digest;
        Assert.Null(again.Services.GetRequiredService<LedgerReplica>().Read(machine => machine.FindEffects(digest)));
        string found = await again.Gateway.GetStringAsync(new Uri($"/v1/ledger/transactions/{digest}", UriKind.Relative));
        Assert.Equal(oldest.Header.Height, JsonElement.Parse(found).GetProperty("receipt").GetProperty("height").GetUInt64());
    }

    [Fact]
    public async Task The_receipts_of_failed_transactions_stay_within_the_limit_although_they_have_no_events()
    {
        const int Limit = 64 << 10, ReceiptBytes = 160;
        using TemporaryFolder data = new();
        await using HostedServer server =
            await HostedServer.StartAsync(ServerPorts.Find(), data.Path, [.. SmallNetwork, "--event-log-size", $"{Limit}"]);
        AccountSubmitter submitter =
            server.Services.GetRequiredService<AccountSubmitters>().For(server.Services.GetRequiredService<ProcessAccount>().Account);

        for (int sent = 0; sent < 3 * Limit / 2 / ReceiptBytes; sent++)
        {
            TransactionBuilder failing = new TransactionBuilder().Add(new BurnBlob(default(ObjectId)));
            await Assert.ThrowsAsync<LedgerRefusedException>(() => submitter.SubmitAsync(failing, TestContext.Current.CancellationToken));
        }

        await server.StopAsync();
        FileInfo[] segments = new DirectoryInfo(new DataFolder(data.Path).Receipts).GetFiles();
        Assert.InRange(segments.Sum(static file => file.Length), Limit / 2, Limit + 10 * ReceiptBytes);
    }

    [Fact]
    public async Task A_missing_snapshot_is_recreated_once()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        await StoreAsync(ports, data.Path, SmallNetwork);
        File.Delete(Snapshots(data.Path).Single());
        await using HostedServer again = await HostedServer.StartAsync(
            ServerProcessHandle.Arguments(ports, data.Path), environment: null,
            static services => services.AddSingleton(new LedgerSnapshotOptions { BlocksBetweenChecks = 1 }));
        string folder = Path.Combine(data.Path, "ledger", "snapshots");
        for (int size = 1; size <= 3; size++)
        {
            await new WalrusTestClient(again.Gateway).StoreAsync(new byte[size], epochs: 1);
            await Until("there is a snapshot", () => Directory.GetFiles(folder, "snapshot-*").Length > 0);
        }

        Assert.Single(Directory.GetFiles(folder));
    }

    [Fact]
    public async Task A_small_ledger_whose_store_cannot_be_written_runs_in_memory_and_reports_that()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        BlobId id = await StoreAsync(ports, data.Path, SmallNetwork);
        Directory.Delete(State(data.Path), recursive: true);
        await File.WriteAllTextAsync(State(data.Path), "in the way");
        await using HostedServer again = await HostedServer.StartAsync(ports, data.Path);
        Assert.Equal(new byte[500], await new WalrusTestClient(again.Gateway).ReadAsync(id));
        string health = await again.Gateway.GetStringAsync(new Uri("/health", UriKind.Relative));
        Assert.Contains("state is kept in memory", health, StringComparison.Ordinal);
    }

    [Fact]
    [LinuxOnly]
    public async Task A_server_rebuilds_a_store_that_is_damaged_while_it_runs_and_keeps_every_blob()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        List<BlobId> blobs = [];
        await using (HostedServer first = await HostedServer.StartAsync(ports, data.Path, SmallNetwork))
        {
            while (blobs.Count < 60)
                blobs.Add((await new WalrusTestClient(first.Gateway).StoreAsync(new byte[100 + blobs.Count], epochs: 5)).BlobId);
        }

        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(ports, data.Path, "--dev", "true");
        foreach (string table in Directory.GetFiles(State(data.Path), "*.sst", SearchOption.AllDirectories))
            await File.WriteAllBytesAsync(table, new byte[new FileInfo(table).Length]);
        // The epoch's snapshot reads the whole store. The restart may abort this request.
        await Record.ExceptionAsync(() => ChangeEpochAsync(server.Gateway));
        await Until("the server has restarted", () => server.Output.Count(static line => line == "ready") == 2);
        Assert.Contains(server.Errors, static line => line.Contains("is damaged", StringComparison.Ordinal));
        WalrusTestClient client = new(server.Gateway);
        foreach ((int index, BlobId blob) in blobs.Index())
            Assert.Equal(new byte[100 + index], await client.ReadAsync(blob));
        await client.StoreAsync(new byte[7], epochs: 1);
        Assert.Equal(0, await server.TerminateAsync());
    }

    [Fact]
    public async Task A_stale_head_file_after_a_power_failure_neither_blocks_startup_nor_forces_a_rebuild()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        await (await HostedServer.StartAsync(ports, data.Path, SmallNetwork)).StopAsync();
        string head = Path.Combine(data.Path, "ledger", "head");
        byte[] lagging = await File.ReadAllBytesAsync(head);
        BlobId id = await StoreAsync(ports, data.Path, SmallNetwork);
        await File.WriteAllBytesAsync(head, lagging);
        await using HostedServer again = await HostedServer.StartAsync(ports, data.Path);
        Assert.Equal(new byte[500], await new WalrusTestClient(again.Gateway).ReadAsync(id));
        Assert.DoesNotContain(again.Log, static line => line.Contains("Rebuilding", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_power_failure_just_after_the_first_start_does_not_make_the_ledger_look_empty()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        string ledger = Path.Combine(data.Path, "ledger"), head = Path.Combine(ledger, "head");

        // Save the head file as it was before the genesis was written. A power failure can revert the file to this state.
        await using (LocalLedgerJournal created = new(ledger))
            await created.AcquireWriterAsync();
        byte[] synced = await File.ReadAllBytesAsync(head);
        BlobId id = await StoreAsync(ports, data.Path, SmallNetwork);
        await File.WriteAllBytesAsync(head, synced);

        await using HostedServer again = await HostedServer.StartAsync(ports, data.Path);
        Assert.Equal(new byte[500], await new WalrusTestClient(again.Gateway).ReadAsync(id));
    }

    [Fact]
    public async Task A_damaged_snapshot_and_a_torn_journal_tail_do_not_block_startup()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        BlobId id = await StoreAsync(ports, data.Path, SmallNetwork);
        Directory.Delete(State(data.Path), recursive: true);
        Flip(Snapshots(data.Path).Single(), 0.5);
        using (FileStream journal = new(Segment(data.Path), FileMode.Append))
            journal.Write(new byte[100]);
        await using HostedServer again = await HostedServer.StartAsync(ports, data.Path);
        Assert.Equal(new byte[500], await new WalrusTestClient(again.Gateway).ReadAsync(id));
        Assert.Single(again.Log, static line => line.Contains("is skipped", StringComparison.Ordinal));
        await again.StopAsync();
    }

    [Fact]
    public async Task A_journal_damaged_in_the_middle_is_rejected_and_the_error_names_the_file()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        await StoreAsync(ports, data.Path, SmallNetwork);
        Flip(Segment(data.Path), 0.5);
        string output = await HostedServer.RefusalAsync(ServerProcessHandle.Arguments(ports, data.Path));
        Assert.Contains(Segment(data.Path), output, StringComparison.Ordinal);
    }

    private static async Task<BlobId> StoreAsync(ServerPorts ports, string data, string[] options)
    {
        await using HostedServer server = await HostedServer.StartAsync(ports, data, options);
        BlobId id = (await new WalrusTestClient(server.Gateway).StoreAsync(new byte[500], epochs: 5)).BlobId;
        await ChangeEpochAsync(server.Gateway);
        await Until("the epoch has its snapshot", () => Snapshots(data).Length > 0);
        await server.StopAsync();
        return id;
    }

    private static async Task ChangeEpochAsync(HttpClient gateway) =>
        (await gateway.PostAsJsonAsync(new Uri("/dev/v1/clock/advance", UriKind.Relative), new { epochs = 1 })).EnsureSuccessStatusCode();

    private static string State(string data) => Path.Combine(data, "ledger", "state");

    private static string[] Snapshots(string data) => Directory.GetFiles(Path.Combine(data, "ledger", "snapshots", "epochs"), "snapshot-*");

    private static string Segment(string data) => Assert.Single(Directory.GetFiles(Path.Combine(data, "ledger"), "*.journal"));

    private static void Flip(string file, double at)
    {
        byte[] bytes = File.ReadAllBytes(file);
        bytes[(int)(bytes.Length * at)] ^= 0x10;
        File.WriteAllBytes(file, bytes);
    }
}
