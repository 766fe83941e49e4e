using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Client.S3;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>
/// Tests that a killed server can be rebuilt from its disks, and loses no change that it has acknowledged. The server runs in
/// production mode, in its own process and on real file systems.
/// </summary>
[Needs(Tool.Root, Tool.Ext4)]
public sealed class KilledServerTests(ITestOutputHelper output) : IAsyncDisposable
{
    private readonly TemporaryFolder _root = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly int _s3Port = FreePorts.Take();
    private readonly List<Ext4Disk> _disks = [];
    private string[] _folders = [];
    private volatile bool _isKilled;

    private string Data => Path.Combine(_root.Path, "data");

    private string[] Arguments =>
    [
        .. ServerProcessHandle.Arguments(_ports, Data, "--roles", "node,gateway,s3", "--s3-port", $"{_s3Port}"),
        "--dev", "false", "--nodes", $"{_disks.Count}", "--shards", "10", "--disks", string.Join(',', _folders), "--keys-on-disks", "true",
        "--s3-inline", "80KiB",
    ];

    [Theory]
    [InlineData(4, 2)]
    [InlineData(10, 5)]
    public async Task A_server_without_a_backup_is_rebuilt_from_its_remaining_disks(int disks, int destroyed)
    {
        for (int number = 0; number < disks; number++)
            _disks.Add(await Ext4Disk.CreateAsync(Path.Combine(_root.Path, $"disk{number}"), bytes: (1024L / disks) << 20));
        _folders = [.. _disks.Select(static disk => Directory.CreateDirectory(Path.Combine(disk.Point, "walrus")).FullName)];
        using S3Users users = new(Data);
        await KillUnderLoadAsync(users);
        await DestroyAndMoveAsync(destroyed);

        (int exitCode, string refusal) = await ServerProcessHandle.RunToEndAsync(Arguments);
        Assert.Equal(2, exitCode);
        Assert.Contains($"walrus restore --from-disks --data {Data} --disks ", refusal, StringComparison.Ordinal);
        await using (ServerProcessHandle recovered = await RecoverAsync(users))
        {
            await WaitUntilProtectedAsync(recovered);
            await users.PutBothSizesAsync("last");
            await users.DeleteAsync("first-large");
            Assert.Equal(0, await recovered.TerminateAsync());
        }

        await DestroyAndMoveAsync(destroyed);
        await using ServerProcessHandle again = await RecoverAsync(users);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Ext4Disk disk in _disks)
            await disk.DisposeAsync();
        _root.Dispose();
    }

    private Task<NetworkStatusBody> WaitUntilProtectedAsync(ServerProcessHandle server) => server.Gateway.WaitForAsync(
        "the nodes are whole and more than half of the disks have a current copy",
        status => status.IsSettled() && status.Processes[0].Recovery is { State: RecoveryBody.Ready } recovery
            && recovery.Copies == Math.Max(4, _disks.Count / 2 + 2));

    private async Task KillUnderLoadAsync(S3Users users)
    {
        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(Arguments, environment: null, _ports.Gateway);
        await users.CreateBucketAsync();
        await users.PutBothSizesAsync("first");
        await WaitUntilProtectedAsync(server);
        await users.ChangeSettingsAsync();
        int enough = Random.Shared.Next(60, 160);
        Task load = Task.WhenAll(Enumerable.Range(0, 3).Select(user => LoadAsync(users, user)));
        await Until("the load has run for a while since the last stall", () =>
        {
            // On a busy machine, the server may stop waiting for its disks, and then promises nothing.
            string? last = server.Output.Concat(server.Errors).LastOrDefault(IsAboutStall);
            if (last?.Contains("no longer wait", StringComparison.Ordinal) == true)
                enough = Math.Max(enough, users.Count + 20);
            return load.IsCompleted || users.Count > enough;
        });
        _isKilled = true;
        await server.KillAsync();
        await load;
        output.WriteLine($"{users.Count} objects must survive or stay deleted.");
    }

    private static bool IsAboutStall(string line) =>
        line.Contains("no longer wait", StringComparison.Ordinal) || line.Contains("commit log has caught up", StringComparison.Ordinal);

    private async Task LoadAsync(S3Users users, int user)
    {
        try
        {
            // Only one user stores large objects, because the disks are small. The last user's go to segments, and fill a log of names
            // with about twenty puts, so that segments are being reused when the server is killed.
            for (int round = 0; ; round++)
            {
                await users.PutAsync($"{user}-{round}", user switch { 0 => S3Users.Large, 1 => S3Users.Small, _ => 80 << 10 });
                if (round % 2 == 1)
                    await users.DeleteAsync($"{user}-{round - 1}");
                if (user == 1)
                    await users.ChangeKeyAndLockAsync($"key-{round}");
            }
        }
        catch (Exception ex) when (_isKilled && (ex is S3ClientException || ConnectionFailure.IsBroken(ex)))
        {
            // Requests are expected to fail once the server has been killed.
        }
    }

    /// <summary>
    /// Cuts the power, deletes the data folder, wipes some disks that hold a recovery copy, and moves all disks to new paths.
    /// </summary>
    private async Task DestroyAndMoveAsync(int destroyed)
    {
        await Task.WhenAll(_disks.Select(static disk => disk.CutPowerAsync()));
        Directory.Delete(Data, recursive: true);
        foreach (string folder in _folders.Where(static folder => Directory.Exists(new RecoveryFolder(folder).Copy)).Take(destroyed))
        {
            Directory.Delete(folder, recursive: true);
            Directory.CreateDirectory(folder);
        }

        Array.ForEach(_folders, static folder => Directory.Move(folder, $"{folder}-moved"));
        _folders = [.. _folders.Select(static folder => $"{folder}-moved").Reverse()];
    }

    private async Task<ServerProcessHandle> RecoverAsync(S3Users users)
    {
        output.WriteLine(await HostedCommand.OutputAsync(["restore", "--from-disks", .. Arguments]));
        ServerProcessHandle server = await ServerProcessHandle.StartAsync(Arguments, environment: null, _ports.Gateway);
        try
        {
            await users.VerifyAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }
}
