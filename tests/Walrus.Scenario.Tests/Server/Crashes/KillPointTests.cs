using Walrus.Client.Http;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.Crashes;

/// <summary>
/// Kills the server at each step of storing a blob. The steps inside stores and journals are tested separately. No acknowledged blob may be
/// lost, no blob may be partially stored, WAL must be conserved, and the server must work after a restart.
/// </summary>
public sealed class KillPointTests
{
    private const int BlobsAtMost = 12;
    private const string ThisProgram = "Walrus.Scenario.Tests.dll";

    [Theory]
    [InlineData(ServerKillPoint.Appended, 5)]
    [InlineData(ServerKillPoint.Signed, 14)]
    public Task Acknowledged_blobs_survive_a_kill_just_before_an_upload_response(string place, int count) =>
        Acknowledged_blobs_survive_a_kill_at_any_step_of_an_upload(place, count);

    [Theory]
    [Suite(Suite.Crashes)]
    [InlineData(ServerKillPoint.Received, 3)]
    [InlineData(ServerKillPoint.Ordered, 5)]
    [InlineData(ServerKillPoint.Registered, 3)]
    [InlineData(ServerKillPoint.AskedToConfirm, 14)]
    [InlineData(ServerKillPoint.Confirmed, 3)]
    [InlineData(ServerKillPoint.Certified, 3)]
    public async Task Acknowledged_blobs_survive_a_kill_at_any_step_of_an_upload(string place, int count)
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        int acknowledged = 0;
        await using (ServerProcessHandle server = await ServerProcessHandle.StartAsync(
            ServerProcessHandle.Arguments(ports, data.Path, "--nodes", "4", "--shards", "10"),
            new ServerKillPoint(place, count).ToEnvironment(), ports.Gateway, ThisProgram))
        {
            while (acknowledged < BlobsAtMost && await StoresAsync(server.Gateway, acknowledged))
                acknowledged++;
            await server.WaitForExitAsync();
        }

        Assert.InRange(acknowledged, 1, BlobsAtMost - 1);
        await using HostedServer again = await HostedServer.StartAsync(ports, data.Path);
        for (int i = 0; i <= acknowledged; i++)
            await StoredBlobs.AssertWholeOrAbsentAsync(again, Bytes(i), mustBeThere: i < acknowledged);
        // The interrupted upload does not prevent the same blob from being stored again.
        Assert.True(await StoresAsync(again.Gateway, acknowledged));
        await StoredBlobs.AssertWholeOrAbsentAsync(again, Bytes(acknowledged), mustBeThere: true);
        await again.StopAsync();
        await StoredBlobs.AssertMoneyAddsUpAsync(data.Path);
    }

    private static async Task<bool> StoresAsync(HttpClient gateway, int blob)
    {
        try
        {
            await new WalrusTestClient(gateway).StoreAsync(Bytes(blob), epochs: 5);
            return true;
        }
        catch (Exception ex) when (ConnectionFailure.IsBroken(ex))
        {
            // The server was killed during this upload, so it was not acknowledged.
            return false;
        }
    }

    private static byte[] Bytes(int seed)
    {
        byte[] bytes = new byte[2_000 + seed * 700];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }
}
