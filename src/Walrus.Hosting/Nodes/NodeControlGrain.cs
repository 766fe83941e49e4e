using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Gateway.Development;
using Walrus.Node.Challenges;
using Walrus.Node.Healing;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting.Nodes;

/// <summary>Controls a storage node from the process that hosts it.</summary>
[NodePinned]
[WalrusGrain("nodecontrol")]
internal sealed class NodeControlGrain(
    IEnumerable<StorageNodeHost> hosts, NodeScrubs scrubs, ChallengeMembers challenges,
    DevelopmentMode development) : Grain, INodeControlGrain
{
    private StorageNodeHost Host => hosts.FirstOrDefault(host => host.Hosted.Node.Name == this.GetPrimaryKeyString())
        ?? throw new NodeUnavailableException(this.GetPrimaryKeyString());

    public Task<bool> IsRunningAsync() => Task.FromResult(!Host.Hosted.Node.Stopped);

    public Task StopAsync() => RequireDevelopment().CloseAsync();

    public Task StartAsync() => OpenAsync(RequireDevelopment());

    public async Task InjectAsync(string fault, double rate, int seed)
    {
        if (!NodeFault.TryParseKind(fault, out NodeFaultKind kind))
            throw new NotSupportedException($"Storage node '{this.GetPrimaryKeyString()}' does not know the fault '{fault}'.");
        await RequireDevelopment().Faults.InjectAsync(new NodeFault(kind, rate, seed), CancellationToken.None);
        // Wake the node, so that it immediately checks which slivers it is missing after a wipe.
        GrainFactory.GetGrain<INodeGrain>(this.GetPrimaryKeyString()).WakeAsync().Ignore();
    }

    public Task DrainAsync() => Host.CloseAsync();

    public Task ResumeAsync() => OpenAsync(Host);

    public Task ScrubAsync()
    {
        if (Host.Hosted.Node.Stopped)
            throw new NotSupportedException($"Storage node '{this.GetPrimaryKeyString()}' is drained: resume it first.");
        scrubs.Of(Host.Hosted.Node).Request();
        return Task.CompletedTask;
    }

    public async Task<RehearsalReport> RehearseAsync()
    {
        LocalNode node = Host.Hosted.Node;
        (ProofBook proofs, LedgerReplica ledger) =
            (ServiceProvider.GetRequiredService<ProofBook>(), ServiceProvider.GetRequiredService<LedgerReplica>());
        FailedProofBody? failure = ledger.Read(machine => proofs.Find(machine, node.Name));
        RehearsalReport report = await challenges.For(node).Answers.RehearseAsync(CancellationToken.None);
        if (!node.Stopped && report.Failing is [] && !(report.NeededMs >= report.AllowedMs))
            proofs.NoteRehearsal(node.Name, failure);
        return report;
    }

    public Task<ScrubState> ReadScrubAsync() => Task.FromResult(scrubs.Of(Host.Hosted.Node).State);

    private static async Task OpenAsync(StorageNodeHost host)
    {
        try
        {
            await host.OpenAsync(CancellationToken.None);
        }
        catch (Exception ex) when (ex is IOException or SocketException)
        {
            throw new NotSupportedException(
                $"Storage node '{host.Hosted.Node.Name}' cannot listen on {host.Hosted.Endpoint}: {ex.GetBaseException().Message}.");
        }
    }

    private StorageNodeHost RequireDevelopment() => development.IsOn
        ? Host
        : throw new NotSupportedException(
            $"Storage node '{this.GetPrimaryKeyString()}' has no development controls: its process was started without --dev true.");
}

/// <summary>Whether faults may be injected into the storage nodes of this process.</summary>
internal sealed record DevelopmentMode(bool IsOn);
