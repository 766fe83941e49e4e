using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Hosting.Hardware;
using Walrus.Runtime.Operations.Time;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.Serving;

namespace Walrus.Scenario.Tests.Server.Backups.Restoring;

/// <summary>A machine with blank disks, and a copy of the target of a <see cref="LostServer"/>.</summary>
internal sealed class BlankMachine : IAsyncDisposable
{
    public BlankMachine(LostServer lost, int disks)
    {
        Site = new ServedSite(disks);
        Site.Options.Remove("shards");
        foreach ((string option, string port) in lost.Ports)
            Site.Options[option] = port;

        // The command sees the real file system, on which these folders are no mount points.
        foreach (SimulatedDisk disk in Site.Disks.All)
            Directory.CreateDirectory(DiskFolders.Slivers(disk.Folder));
        TemporaryFolder.Copy(lost.Target, Target);
        Commands = new TargetOperator(Target, lost.KeyFile) { Hardware = Site.Disks };
    }

    public ServedSite Site { get; }

    public TargetOperator Commands { get; }

    public string Target => Site.PathOf("target");

    public string[] OptionsWithoutDisks => [.. Site.Options.SelectMany(static option => (string[])[$"--{option.Key}", option.Value])];

    public string[] Options => [.. OptionsWithoutDisks, .. SimulatedDisks.Option(Site.Disks.All)];

    public HttpClient Gateway => Site.Server.Gateway;

    /// <summary>Lets the next whole epoch pass, and checks that every node has passed its storage challenge.</summary>
    public async Task AssertPassesChallengeAsync()
    {
        Site.IsDevelopment = true;
        await Site.RestartAsync();
        ClockDriver clock = Site.Server.Services.GetRequiredService<ClockDriver>();
        await clock.AdvanceEpochsAsync(2);
        uint epoch = clock.Read().Epoch.Value - 1;
        NetworkStatusBody status = await Gateway.WaitForAsync("the challenge counts", status => status.LastChallenge?.Epoch == epoch);
        Assert.Equal(4, status.LastChallenge!.Passed);
        Assert.All(status.Nodes, static node => Assert.Equal((3, null), (node.Shards, node.FailedProof)));
    }

    public ValueTask DisposeAsync() => Site.DisposeAsync();
}
