using System.Text.Json.Nodes;
using Walrus.Client.Files;
using Walrus.Client.Json;
using Walrus.Hosting.Serving;
using Walrus.Network.Support.Server;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>Records, starts and restores a server that an earlier <c>walrus serve</c> founded on four disks.</summary>
internal static class OldServer
{
    public const int DiskCount = 4;

    /// <summary>Mounts a file system for each disk, which needs root. Only separate devices get recovery copies.</summary>
    public static async Task RecordAsync(string name, string output, Func<OldNetwork, Task> fill)
    {
        using OldNetwork network = OldNetwork.Create(name);
        OldDisks.Create(network, DiskCount);
        string[] folders = [.. OldDisks.ListFolders(network, DiskCount)];
        foreach (string folder in folders)
            await ServerProcess.RunAsync("mount", "-t", "tmpfs", "-o", "size=1g", "tmpfs", folder);
        try
        {
            await fill(network);
            await network.PackAsync(output);
        }
        finally
        {
            await ServerProcess.RunAsync("umount", folders);
        }
    }

    public static Task<ServerProcessHandle> StartReleaseAsync(ReleasedPrograms release, OldNetwork network, int shards = 10)
    {
        ServerPorts ports = ServerPorts.Find();
        IEnumerable<string> options = Options(network, ports).SelectMany(static option => new[] { $"--{option.Key}", option.Value });
        return release.StartAsync(
            ["serve", .. OldDisks.ListFolders(network, DiskCount), .. options, "--shards", $"{shards}", "--epoch", OldNetwork.Epoch],
            ports.Gateway);
    }

    public static async Task RestoreAsync(OldNetwork network, SimulatedDisks disks) =>
        (await RecoveryChecks.RunAsync(["restore", "--from-disks", "--data", network.Data, .. SimulatedDisks.Option(disks.All)]))
            .Succeeded();

    public static void Erase(SimulatedDisk disk) =>
        Array.ForEach(Directory.GetDirectories(disk.Folder), static folder => Directory.Delete(folder, recursive: true));

    public static Task<NetworkStatusBody> WaitForRecoveryAsync(HttpClient gateway) => gateway.WaitForAsync(
        "every disk has a recovery copy and a key share",
        static status => status.Processes[0].Recovery is { State: RecoveryBody.Ready, Copies: DiskCount, KeyShares: DiskCount });

    /// <summary>Moves the recorded disks' files to simulated disks, which the server sees as separate devices.</summary>
    public static SimulatedDisks PlugInDisks(OldNetwork network)
    {
        SimulatedDisks disks = new(network.Root);
        foreach (string folder in OldDisks.ListFolders(network, DiskCount))
        {
            DirectoryInfo recorded = new(folder);
            recorded.MoveTo($"{folder}-recorded");
            SimulatedDisk disk = disks.Add(Path.GetFileName(folder));
            foreach (FileSystemInfo entry in recorded.GetFileSystemInfos())
                Directory.Move(entry.FullName, Path.Combine(disk.Contents, entry.Name));
        }

        return disks;
    }

    /// <summary>Updates the paths that the server remembers, and leaves the rest of its files as the release wrote them.</summary>
    public static async Task RelocateAsync(OldNetwork network, SimulatedDisks disks)
    {
        await OldDisks.RelocateAsync(network, DiskCount);
        string file = new ServedFolder(network.Data).SettingsFile;
        JsonNode settings = JsonNode.Parse(await File.ReadAllTextAsync(file))!;
        settings["disks"] = new JsonArray([.. disks.All.Select(static disk => JsonValue.Create(disk.Folder))]);
        await File.WriteAllTextAsync(file, settings.ToJsonString());
    }

    public static Task<HostedServer> ServeAsync(OldNetwork network, SimulatedDisks disks) =>
        HostedServer.ServeAsync(new ServeRequest(Disks: [], Options(network, ServerPorts.Find())), disks);

    public static Dictionary<string, string> Options(OldNetwork network, ServerPorts ports) => new()
    {
        ["data"] = network.Data,
        ["bind"] = "127.0.0.1",
        ["gateway-port"] = $"{ports.Gateway}",
        ["node-base-port"] = $"{ports.NodeBase}",
        ["s3-port"] = $"{FreePorts.Take()}",
        ["dashboard-port"] = $"{FreePorts.Take()}",
    };
}
