using System.Collections.Concurrent;
using Walrus.Client.Http;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.Crashes;

public sealed class CrashTests
{
    private const int Uploads = 24;
    private static readonly string[] SmallNetwork = ["--nodes", "10", "--shards", "10"];

    [Fact]
    public Task Uploaded_blobs_are_readable_after_the_server_is_killed() =>
        A_kill_during_uploads_keeps_acknowledged_blobs_and_leaves_no_partial_ones(6, disks: 0);

    [Theory]
    [Suite(Suite.Crashes)]
    [InlineData(1, 0)]
    [InlineData(11, 0)]
    [InlineData(6, 3)]
    [InlineData(11, 20)]
    public async Task A_kill_during_uploads_keeps_acknowledged_blobs_and_leaves_no_partial_ones(
        int acknowledgedBeforeKill, int disks)
    {
        using TemporaryFolder data = new();
        string[] folders = [.. Enumerable.Range(0, disks).Select(i => Directory.CreateDirectory($"{data.Path}/disk-{i}").FullName)];
        string[] onDisks = disks == 0 ? [] : ["--disks", string.Join(',', folders)];
        ServerPorts ports = ServerPorts.Find();
        byte[][] contents = [.. Enumerable.Range(0, Uploads).Select(i => Bytes(1000 * acknowledgedBeforeKill + i))];
        ConcurrentDictionary<int, BlobId> acknowledged = new();
        await using (ServerProcessHandle server = await ServerProcessHandle.StartAsync(ports, data.Path, [.. SmallNetwork, .. onDisks]))
        {
            Task uploads = UploadAsync(server, contents, acknowledged);
            await Until("enough stores are acknowledged", () => acknowledged.Count >= acknowledgedBeforeKill);
            await server.KillAsync();
            await uploads;
        }

        await using HostedServer again = await HostedServer.StartAsync(ports, data.Path, onDisks);
        for (int i = 0; i < contents.Length; i++)
            await StoredBlobs.AssertWholeOrAbsentAsync(again, contents[i], mustBeThere: acknowledged.ContainsKey(i));
        await again.StopAsync();
        await StoredBlobs.AssertMoneyAddsUpAsync(data.Path);
    }

    private static async Task UploadAsync(ServerProcessHandle server, byte[][] contents, ConcurrentDictionary<int, BlobId> acknowledged)
    {
        WalrusTestClient client = new(server.Gateway);
        await Parallel.ForEachAsync(
            Enumerable.Range(0, contents.Length), new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (i, _) =>
            {
                try
                {
                    acknowledged[i] = (await client.StoreAsync(contents[i], epochs: 5)).BlobId;
                }
                catch (Exception ex)
                    when (ConnectionFailure.IsBroken(ex) || ex is WalrusRequestException or TaskCanceledException)
                {
                    // The server was killed during this upload, so it was not acknowledged.
                    Assert.False(acknowledged.ContainsKey(i));
                }
            });
    }

    private static byte[] Bytes(int seed)
    {
        byte[] bytes = new byte[1_000 + seed * 37 % 60_000];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }
}
