using System.Text.Json;
using Orleans.Placement;
using Orleans.Runtime.Placement;
using Walrus.Client.Json;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Placement;

namespace Walrus.Grains.Health;

/// <summary>Reports the status of its own process to the other processes of the cluster.</summary>
[SiloPinned, Immovable]
[WalrusGrain("process")]
internal sealed class ProcessGrain(ProcessReporter reporter) : Grain, IProcessGrain
{
    public Task<string> ReportAsync() =>
        Task.FromResult(JsonSerializer.Serialize(reporter.Report(), ApiJson.Writing.GetTypeInfo<ProcessStatusBody>()));
}

[AttributeUsage(AttributeTargets.Class)]
internal sealed class SiloPinnedAttribute() : PlacementAttribute(new SiloPinned());

/// <summary>Places a grain on the silo named by its key. Placement fails if that silo is unavailable.</summary>
[GenerateSerializer, Immutable, SuppressReferenceTracking, Alias("walrus.silo-pinned")]
internal sealed class SiloPinned : PlacementStrategy;

internal sealed class SiloPinnedDirector : IPlacementDirector
{
    public Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context)
    {
        SiloAddress silo = SiloAddress.FromParsableString(target.GrainIdentity.Key.ToString());
        return context.GetCompatibleSilos(target).Contains(silo)
            ? Task.FromResult(silo)
            : throw new OrleansException($"The silo {silo} has left the cluster.");
    }
}
