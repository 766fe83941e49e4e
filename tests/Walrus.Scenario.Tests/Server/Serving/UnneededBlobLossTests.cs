using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Client.Reading;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Options;
using Walrus.Node.Healing;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Maintenance;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.Recovery;

namespace Walrus.Scenario.Tests.Server.Serving;

/// <summary>Tests that the loss of blobs that nothing needs stops neither the start nor the rebuild of <c>walrus serve</c>.</summary>
[LinuxOnly]
public sealed class UnneededBlobLossTests : IAsyncDisposable
{
    private static readonly string Content = string.Concat(Enumerable.Repeat("0123456789", 40_000));

    private readonly ServedSite _site = new(disks: 4);

    private HttpClient Gateway => _site.Server.Gateway;

    private IServiceProvider Services => _site.Server.Services;

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task Two_disks_are_rebuilt_right_after_a_conversion_to_balanced()
    {
        await StartAsync("compact");
        await ConvertAsync();
        await _site.StopAsync();
        ReplaceDisks(2);

        await _site.RestartAsync();

        NetworkStatusBody status = await WaitUntilRebuiltAsync();
        Assert.Equal(1, status.Encodings!.Compact.Blobs);
        Assert.Equal(Content, await _site.Root.SendAsync(HttpMethod.Get, "/bucket/file"));
    }

    [Fact]
    public async Task A_node_does_not_give_up_a_blob_whose_columns_a_silent_node_may_have()
    {
        await StartAsync("compact");
        await ConvertAsync();
        BlobId emptied = Services.GetRequiredService<LedgerReplica>().Read(static machine =>
            machine.CertifiedBlobs(after: (BlobId?)null, 100).Single(blob => machine.EncodingOf(blob) == EncodingType.Compact));
        Uri other = Services.GetRequiredService<CommitteeDirectory>().Current.Members[0].Url;

        Assert.True(await MayGiveUpAsync());
        Assert.False(await MayGiveUpAsync(new NodeUnreachableException(other, UnreachableKind.Refused, "It is starting.")));

        Task<bool> MayGiveUpAsync(params StorageNodeException[] failures) => Services.GetRequiredService<BlobRebuilder>().MayGiveUpAsync(
            Services.GetRequiredService<LocalNodes>().All[0], new BlobUnavailableException(emptied, "too few columns", failures), default);
    }

    [Fact]
    public async Task The_start_is_refused_if_names_from_before_the_conversion_were_restored()
    {
        await StartAsync("compact");
        await RunAsync("backup");
        await ConvertAsync();
        await _site.StopAsync();
        await RunAsync("restore", "--replace", "--yes");
        ReplaceDisks(2);

        OptionException refusal = await Assert.ThrowsAsync<OptionException>(() => _site.RestartAsync());

        Assert.Contains("a compact blob needs", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_disk_is_rebuilt_after_a_restore_although_the_ledger_lists_erased_snapshots()
    {
        await StartAsync("balanced");
        await Services.GetRequiredService<CatalogSnapshots>().TakeAsync(CancellationToken.None);
        await RunAsync("backup");
        await EraseSnapshotsAsync();
        await _site.StopAsync();
        ReplaceDisks(1);
        await RunAsync("restore", "--replace", "--yes");
        _site.Options["disks-were-replaced"] = "true";

        await _site.RestartAsync();

        await WaitUntilRebuiltAsync();
        Assert.Equal(Content, await _site.Root.SendAsync(HttpMethod.Get, "/bucket/file"));
    }

    private async Task StartAsync(string encoding)
    {
        _site.Options["s3-encoding"] = encoding;
        await _site.RestartAsync();
        await _site.Root.SendAsync(HttpMethod.Put, "/bucket");
        await _site.Root.SendAsync(HttpMethod.Put, "/bucket/file", System.Text.Encoding.UTF8.GetBytes(Content));
    }

    private async Task ConvertAsync()
    {
        await Services.GetRequiredService<CatalogSnapshots>().TakeAsync(CancellationToken.None);
        await Gateway.WaitForAsync("the compact blob counts", static status => status.DiskTolerance?.Reads == 1);
        Dictionary<string, string> query = new() { ["encoding"] = "balanced" };
        await _site.Root.SendAsync(HttpMethod.Put, "/_walrus/encodings/bucket", expected: HttpStatusCode.NoContent, query: query);
        await Services.Job("s3_maintenance").SettleAsync(CancellationToken.None);
        await Gateway.WaitForAsync("only the balanced blob counts", static status => status.DiskTolerance?.Reads == 2);
    }

    private async Task EraseSnapshotsAsync()
    {
        List<SnapshotLink> old = await Services.GetRequiredService<SnapshotIndex>().ListHeadsAsync(CancellationToken.None);
        await Services.GetRequiredService<CatalogSnapshots>().TakeFullAsync(CancellationToken.None);
        await Services.GetRequiredService<SnapshotRetention>().KeepAsync(TimeSpan.Zero, CancellationToken.None);
        await Services.GetRequiredService<BlobDeleter>().DeleteReleasedAsync(CancellationToken.None);
        IReadOnlyList<LocalNode> nodes = Services.GetRequiredService<LocalNodes>().All;
        foreach (SnapshotLink link in old)
            await Until("the snapshot is erased", () => !nodes.Any(node => node.Store.ContainsMetadata(link.Blob.BlobId)));
    }

    private async Task RunAsync(string command, params string[] more) =>
        (await RecoveryChecks.RunAsync([command, _site.PathOf("backup.zip"), "--data", _site.Folder.Root, .. more])).Succeeded();

    private void ReplaceDisks(int count)
    {
        foreach (SimulatedDisk disk in _site.Disks.All.Take(count))
        {
            Directory.Delete(disk.Folder, recursive: true);
            Directory.CreateDirectory(disk.Folder);
        }
    }

    private Task<NetworkStatusBody> WaitUntilRebuiltAsync() => Gateway.WaitForAsync(
        "the disks are rebuilt",
        static status => status.IsSettled() && status is { Status: NetworkStatusBody.Healthy, DiskTolerance.Reads: 2 });
}
