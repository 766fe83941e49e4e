using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Options;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Support.Servers;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Backups;

/// <summary>Tests how existing slivers interact with a restored ledger.</summary>
public sealed class RestoredLedgerTests(PostgresServer postgres) : IAsyncDisposable
{
    private static readonly byte[] Content = Bytes.Random(1, 5000), Later = Bytes.Random(2, 5000);

    private readonly BackupNetwork _network = new();

    private WalrusTestClient Client => new(_network.Gateway);

    private LedgerReplica Ledger => _network.Services.GetRequiredService<LedgerReplica>();

    private IReadOnlyList<LocalNode> Nodes => _network.Services.GetRequiredService<LocalNodes>().All;

    private Epoch Now => Ledger.Read(static machine => machine.Epoch);

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    [LinuxOnly]
    public async Task A_new_data_folder_can_use_existing_disks_only_with_the_take_over_option()
    {
        string[] disks = ["--disks", Directory.CreateDirectory(_network.PathOf("disk")).FullName];
        _network.Options.AddRange(disks);
        await _network.StartAsync();
        BlobId blob = await StoreAsync(Content);
        await _network.StopAsync();
        await _network.RunAsync("backup", "one");

        _network.DataName = "drill";
        Assert.Contains("--take-over", (await _network.TryAsync("restore", "one")).Error, StringComparison.Ordinal);
        _network.Options.RemoveAll(disks.Contains);
        await _network.RunAsync("restore", "one");
        _network.Options.AddRange(disks);
        Assert.Contains("--take-over", (await Assert.ThrowsAsync<OptionException>(_network.StartAsync)).Message, StringComparison.Ordinal);

        _network.Options.Add("--take-over");
        await _network.StartAsync();
        await _network.StopAsync();
        _network.Options.Remove("--take-over");
        await _network.StartAsync();
        Assert.Equal(Content, await Client.ReadAsync(blob));
        await Until("the consent has ended", () => !File.Exists(Path.Combine(_network.Data, "took-over")));
    }

    [Fact]
    [LinuxOnly]
    public async Task A_manually_restored_journal_cannot_use_the_disks_of_another_data_folder()
    {
        string[] disks = ["--disks", Directory.CreateDirectory(_network.PathOf("disk")).FullName];
        _network.Options.AddRange(disks);
        await _network.StartAsync();
        await _network.RunAsync("backup", "one");
        await StoreAsync(Later);
        await _network.StopAsync();

        _network.DataName = "drill";
        _network.Options.RemoveAll(disks.Contains);
        await _network.RunAsync("restore", "one");
        File.Delete(Path.Combine(_network.Data, "ledger", "restored"));
        _network.Options.AddRange(disks);
        _network.Options.Add("--ledger-was-restored");

        Assert.Contains("--take-over", (await Assert.ThrowsAsync<OptionException>(_network.StartAsync)).Message, StringComparison.Ordinal);
    }

    [Fact]
    [Needs(Tool.Postgres)]
    public async Task A_restored_server_requires_take_over_to_use_another_database()
    {
        await _network.StartAsync();
        await _network.RunAsync("backup", "one");
        await _network.StopAsync();

        _network.DataName = "drill";
        await _network.RunAsync("restore", "one");
        _network.Environment["ConnectionStrings__s3db"] = await postgres.CreateDatabaseAsync($"real_{Guid.NewGuid():N}");

        Assert.Contains("--take-over", (await Assert.ThrowsAsync<OptionException>(_network.StartAsync)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_nodes_detect_a_restore_even_if_the_first_start_fails()
    {
        await _network.StartAsync();
        int port = _network.Gateway.BaseAddress!.Port;
        await _network.RunAsync("backup", "one");
        await StoreAsync(Later);
        await _network.StopAsync();
        await _network.RunAsync("restore", "one", "--replace");
        using (TcpListener busy = new(IPAddress.Loopback, port))
        {
            busy.Start();
            await Assert.ThrowsAsync<OptionException>(_network.StartAsync);
        }

        await _network.StartAsync();

        Assert.All(Nodes, static node => Assert.True(node.LedgerWasRestored));
        await Until("the nodes have saved the grace", () => !File.Exists(Path.Combine(_network.Data, "grace-pending")));
    }

    [Fact]
    [Needs(Tool.Azurite)]
    public async Task Taking_over_slivers_in_Azure_is_rejected_while_their_server_is_running()
    {
        await using AzuriteServer azure = new();
        _network.Environment["ConnectionStrings__blobs"] = await azure.GetConnectionStringAsync();
        _network.Options.AddRange("--slivers", "azure");
        await _network.StartAsync();
        BlobId blob = await StoreAsync(Content);
        await _network.RunAsync("backup", "one");

        _network.DataName = "drill";
        Assert.Contains("uses the slivers", (await _network.TryAsync("restore", "one", "--take-over")).Error, StringComparison.Ordinal);
        await _network.StopAsync();
        Assert.Contains("--take-over", (await _network.TryAsync("restore", "one")).Error, StringComparison.Ordinal);

        // The new folder has no index, so maintenance starts from scratch.
        await _network.RunAsync("restore", "one", "--take-over");
        await _network.StartAsync();
        await _network.AdvanceAsync(TimeSpan.FromHours(1));
        await Until("the ledger has supplied the ends", () => Nodes.All(node => node.Store.FindEnd(blob) is not null));
        Assert.Equal(Content, await Client.ReadAsync(blob));
        await _network.StopAsync();
    }

    [Theory]
    [InlineData("s3db", "local")]
    [InlineData("walrusdb", "postgres")]
    [Needs(Tool.Postgres)]
    public async Task A_new_data_folder_can_use_an_existing_database_only_with_the_take_over_option(string connection, string journal)
    {
        _network.Environment[$"ConnectionStrings__{connection}"] = await postgres.CreateDatabaseAsync($"drill_{Guid.NewGuid():N}");
        _network.Options.AddRange("--journal", journal);
        await _network.StartAsync();
        await _network.CreateBucketsAsync();
        await _network.RunAsync("backup", "one");
        await _network.StopAsync();

        _network.DataName = "drill";
        Assert.Contains("--take-over", (await _network.TryAsync("restore", "one", "--replace")).Error, StringComparison.Ordinal);
        await _network.RunAsync("restore", "one", "--replace", "--take-over");
    }

    [Fact]
    [LinuxOnly]
    public async Task A_disk_whose_bookmark_cannot_be_rewound_does_not_block_startup()
    {
        string disk = Directory.CreateDirectory(_network.PathOf("disk")).FullName;
        _network.Options.AddRange("--disks", disk);
        await _network.StartAsync();
        BlobId blob = await StoreAsync(Content);
        await _network.RunAsync("backup", "one");
        await StoreAsync(Later);
        await _network.StopAsync();
        Dictionary<string, byte[]> bookmarks =
            Directory.GetFiles(disk, "ledger-?", SearchOption.AllDirectories).ToDictionary(static file => file, File.ReadAllBytes);
        await _network.RunAsync("restore", "one", "--replace");
        await _network.StartAsync();
        await _network.StopAsync();

        // Put the old bookmarks back, as if the disk had been read-only during that start.
        foreach ((string file, byte[] bytes) in bookmarks)
            await File.WriteAllBytesAsync(file, bytes);
        await _network.StartAsync();
        await DevelopmentControls.AdvanceAsync(_network.Gateway, epochs: 1);

        Assert.DoesNotContain("node_foreign_data", await _network.Gateway.GetTextAsync("/health"), StringComparison.Ordinal);
        Assert.Equal(Content, await Client.ReadAsync(blob));
    }

    [Fact]
    public async Task Unknown_blobs_are_kept_for_two_full_epochs_although_the_restored_epoch_ends_early()
    {
        _network.Options.AddRange("--epoch", "10h");
        await _network.StartAsync();
        await _network.AdvanceAsync(TimeSpan.FromHours(9));
        await _network.RunAsync("backup", "one");
        BlobId later = await StoreAsync(Later, epochs: 1);
        await RestoreAsync();

        await DevelopmentControls.AdvanceAsync(_network.Gateway, epochs: 2);
        await Until("the nodes have decided to keep it", () => Nodes.All(node => node.Store.FindEnd(later) > Now));
        await DevelopmentControls.AdvanceAsync(_network.Gateway, epochs: 1);
        await Until("the nodes have deleted it", () => !Nodes.Any(node => node.Store.ContainsMetadata(later)));
    }

    [Theory]
    [InlineData("permanent=true&epochs=1")]
    [InlineData("reuse_resources=true&epochs=1")]
    [InlineData("reuse_resources=true&epochs=3")]
    public async Task Storing_a_blob_again_after_a_restore_uploads_the_slivers_that_the_nodes_deleted(string query)
    {
        await _network.StartAsync();
        BlobId blob = await StoreAsync(Content, epochs: 1);
        await PutAsync(query.Replace("epochs=3", "epochs=1", StringComparison.Ordinal));
        await _network.RunAsync("backup", "one");
        await DevelopmentControls.AdvanceAsync(_network.Gateway, epochs: 1);
        await Until("the nodes have deleted it", () => !Nodes.Any(node => node.Store.ContainsMetadata(blob)));
        await RestoreAsync();

        await PutAsync(query);

        Assert.Equal(Content, await Client.ReadAsync(blob));
    }

    private async Task PutAsync(string query)
    {
        using ByteArrayContent body = new(Content);
        using HttpResponseMessage response = await _network.Gateway.PutAsync(new Uri($"/v1/blobs?{query}", UriKind.Relative), body);
        response.EnsureSuccessStatusCode();
    }

    private async Task<BlobId> StoreAsync(byte[] bytes, uint epochs = 5)
    {
        BlobId blob = (await Client.StoreAsync(bytes, epochs)).BlobId;
        await Until("every node has the blob", () => Nodes.All(node => node.Store.FindEnd(blob) is not null));
        return blob;
    }

    private async Task RestoreAsync()
    {
        await _network.StopAsync();
        await _network.RunAsync("restore", "one", "--replace");
        await _network.StartAsync();
        await _network.Gateway.WaitForAsync("the nodes follow the restored ledger", static status => status.Nodes.All(IsUp));

        static bool IsUp(NodeStatusBody node) => node.State == NodeStatusBody.Up;
    }
}
