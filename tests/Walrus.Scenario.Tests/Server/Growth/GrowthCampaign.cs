using System.Net;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Hosting.Options;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Scenario.Tests.Server.Serving;

namespace Walrus.Scenario.Tests.Server.Growth;

/// <summary>Takes a server with the default shards through its life, under load and with kills.</summary>
[LinuxOnly]
public sealed class GrowthCampaign : IAsyncDisposable
{
    private readonly GrowingSite _server = new(disks: 1, ServerOptions.DefaultShards);

    private ServedSite Site => _server.Site;

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact, Suite(Suite.Disks)]
    public async Task A_server_goes_from_one_disk_to_four_and_six_and_back_to_five_without_losing_an_object()
    {
        await _server.FoundAsync();
        Site.AddDisks(3);
        await Site.RestartAsync();
        await KillUnderLoadAsync(advances: false);
        ulong ofFour = (await _server.SettleAsync(nodes: 4)).BalancedRoom();

        // The added nodes are hardly begun when the first kill comes.
        Site.AddDisks(2);
        await Site.RestartAsync();
        await KillUnderLoadAsync(advances: false);
        await _server.WaitForDateAsync("growth");
        await KillUnderLoadAsync(advances: true);
        ulong ofSix = (await UnderLoadAsync(() => _server.SettleAsync(nodes: 6))).BalancedRoom();
        Assert.InRange((double)ofSix / ofFour, 1.4, 1.6);

        await ConvertAsync();
        await LoseDataFolderAndAsync(disks: 3);

        SimulatedDisk leaving = _server.Listed[1];
        Site.Removed.Add(leaving);
        await Site.RestartAsync();
        await _server.WaitForDateAsync("shrinking");
        await KillUnderLoadAsync(advances: true);
        await KillUnderLoadAsync(advances: true);
        await UnderLoadAsync(() => _server.SettleAsync(nodes: 5));

        leaving.Unplug();
        Array.ForEach(_server.Listed[..2], static disk => disk.Unplug());
        await Site.RestartAsync();
        Assert.Equal([60, 60, 60, 60, 61], _server.Shards);
        await _server.AssertReadsAsync();
    }

    /// <summary>Stores and reads objects while something else happens. Every request must succeed.</summary>
    private async Task<NetworkStatusBody> UnderLoadAsync(Func<Task<NetworkStatusBody>> change)
    {
        Task<NetworkStatusBody> changing = change();
        for (int round = 0; round < 20 && !changing.IsCompleted; round++)
        {
            await _server.PutAsync();
            await _server.AssertReadsOneAsync(round);
        }

        return await changing;
    }

    /// <summary>Runs the server as a process of its own, and kills it during a put, if asked just after an epoch has begun.</summary>
    private async Task KillUnderLoadAsync(bool advances)
    {
        await Site.StopAsync();
        string[] arguments =
        [
            .. Site.Options.SelectMany(static option => (string[])[$"--{option.Key}", option.Value]),
            "--dev", "true", "--convert-to-dev", "true", "--nodes", "4", .. SimulatedDisks.Option(_server.Listed),
        ];
        int port = int.Parse(Site.Options["gateway-port"], provider: null);
        await using (ServerProcessHandle process = await ServerProcessHandle.StartAsync(arguments, environment: null, port))
        {
            await _server.PutAsync();
            uint epoch = (await process.Gateway.WaitForAsync("the status responds", static _ => true)).Epoch;
            Task advancing = advances ? DevelopmentControls.AdvanceAsync(process.Gateway, epochs: 1) : Task.CompletedTask;
            await process.Gateway.WaitForAsync("the epoch has begun", status => !advances || status.Epoch > epoch);
            Task putting = _server.PutAsync();
            await process.KillAsync();
            foreach (Task interrupted in new[] { advancing, putting })
                Assert.True(await Record.ExceptionAsync(() => interrupted) is not { } cause || ConnectionFailure.IsBroken(cause));
        }

        await Site.RestartAsync();
        await _server.AssertReadsAsync();
    }

    private async Task ConvertAsync()
    {
        Dictionary<string, string> query = new() { ["encoding"] = "balanced" };
        await Site.Root.SendAsync(HttpMethod.Put, "/_walrus/encodings/bucket", expected: HttpStatusCode.NoContent, query: query);
        string seen = "";
        await Until("three disks and the data folder may fail", async () =>
        {
            await Site.Server.Services.Job("s3_maintenance").SettleAsync(CancellationToken.None);
            NetworkStatusBody status = await _server.Gateway.WaitForAsync("the status responds", static _ => true);
            seen = $"{status.DiskTolerance} {status.Encodings} {status.Processes[0].Recovery}";
            return status is { DiskTolerance.Reads: 3, Processes: [{ Recovery: { Copies: > 3, KeyShares: 6 } }] };
        }, () => seen);
    }

    /// <summary>The first disks are those of the genesis, so the added nodes and their keys must carry the recovery.</summary>
    private async Task LoseDataFolderAndAsync(int disks)
    {
        await Site.StopAsync();
        Directory.Delete(Site.Folder.Root, recursive: true);
        foreach (SimulatedDisk disk in _server.Listed[..disks])
        {
            Directory.Delete(disk.Folder, recursive: true);
            Directory.CreateDirectory(disk.Folder);
        }

        (await RecoveryChecks.RunAsync(["restore", "--from-disks", "--data", Site.Folder.Root, .. SimulatedDisks.Option(_server.Listed)]))
            .Succeeded();
        await Site.RestartAsync();
        await _server.AssertReadsAsync();
        await _server.Gateway.WaitForAsync("the disks are rebuilt", static now => now.IsSettled() && now.DiskTolerance?.Reads == 3);
    }
}
