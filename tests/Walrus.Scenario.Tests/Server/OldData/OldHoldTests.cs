using System.Net;
using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Walrus.Client.S3;
using Walrus.Hosting.Backups;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>
/// Tests that a held backup from an earlier release stays usable: the server keeps the held quilt, and the archive restores its files.
/// </summary>
public sealed class OldHoldTests
{
    private const string Kept = "/private/kept";

    private static readonly string[] Deleted = ["/private/a", "/private/b", "/private/c", "/private/d", "/private/e"];

    [Theory]
    [InlineData("v6")]
    [InlineData("v7")]
    [InlineData("v8")]
    [InlineData("v9")]
    [InlineData("v10")]
    public async Task A_hold_from_an_earlier_version_stays_active_and_its_backup_restores_deleted_files(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Held);
        string[] arguments = [.. ServerProcessHandle.Arguments(ServerPorts.Find(), network.Data, OldBuckets.ServerOptions())];
        await using (HostedServer upgraded = await HostedServer.StartAsync(arguments, environment: null))
        {
            await RunMaintenanceAsync(network, upgraded.Gateway);
            await new S3Probe(network.Data).CallAsync($"GET {Deleted[0]}", expected: HttpStatusCode.NotFound);
            await upgraded.StopAsync();
        }

        using StringWriter output = new();
        BackupCommands commands = new(output, output, static () => new ConfigurationBuilder());
        Assert.True(await commands.InvokeAsync(["restore", network.Backup, "--replace", .. arguments]) == 0, output.ToString());

        await using HostedServer restored = await HostedServer.StartAsync(arguments, environment: null);
        foreach (string path in Deleted.Append(Kept))
            Assert.Equal(ContentOf(path), await new S3Probe(network.Data).CallAsync($"GET {path}"));
        await restored.StopAsync();
    }

    internal static async Task RecordAsync(ReleasedPrograms release, string output)
    {
        using OldNetwork network = OldNetwork.Create(OldNetwork.Held);
        await using ServerProcessHandle server = await release.StartAsync(network, [.. OldNetwork.Founding, .. OldBuckets.ServerOptions()]);
        S3Probe s3 = new(network.Data);
        await s3.CallAsync("PUT /private");
        foreach (string path in Deleted.Append(Kept))
            await s3.CallAsync($"PUT {path}", ContentOf(path));

        // Maintenance packs the files into one quilt, which the backup then holds.
        await OldBuckets.AdvanceAsync(server.Gateway, seconds: 1000);
        await release.BackUpAsync(network, "--hold", "10y");
        foreach (string path in Deleted)
            await s3.DeleteAsync(path);
        await RunMaintenanceAsync(network, server.Gateway);
        Assert.Equal(0, await server.TerminateAsync());
        await network.PackAsync(output);
    }

    /// <summary>
    /// Runs maintenance for three hours, and asserts that the hold still keeps the old quilt, which would otherwise be deleted.
    /// </summary>
    private static async Task RunMaintenanceAsync(OldNetwork network, HttpClient gateway)
    {
        for (int hour = 0; hour < 3; hour++)
            await OldBuckets.AdvanceAsync(gateway, seconds: 3600);
        string json = await new S3Probe(network.Data).CallAsync("GET /_walrus/status");
        S3HoldBody hold = Assert.Single(JsonSerializer.Deserialize(json, S3Json.Default.S3StatusBody)!.Holds!);
        Assert.True(hold.RetainedBytes > 0, json);
    }

    private static string ContentOf(string path) => string.Concat(Enumerable.Repeat(path, 100));
}
