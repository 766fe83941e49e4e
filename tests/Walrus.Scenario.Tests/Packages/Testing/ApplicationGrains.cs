using Microsoft.Extensions.Configuration;
using Orleans.Providers;
using Walrus.Scenario.Tests.Packages.Testing;

[assembly: RegisterProvider("Sqlite", "GrainStorage", "Silo", typeof(ApplicationStorage))]

namespace Walrus.Scenario.Tests.Packages.Testing;

/// <summary>The grains of an application, which happen to have the names of all of ours.</summary>
public interface IApplicationGrain : IGrainWithStringKey
{
    Task<string> GetTypeNameAsync();
}

public abstract class ApplicationGrain : Grain, IApplicationGrain
{
    public Task<string> GetTypeNameAsync() => Task.FromResult($"{this.GetGrainId().Type}");
}

public sealed class AccountGrain : ApplicationGrain;

public sealed class BlobGrain : ApplicationGrain;

public sealed class BucketGrain : ApplicationGrain;

public sealed class CheckpointGrain : ApplicationGrain;

public sealed class EpochGrain : ApplicationGrain;

public sealed class KeeperGrain : ApplicationGrain;

public sealed class LedgerGrain : ApplicationGrain;

public sealed class NodeGrain : ApplicationGrain;

public sealed class NodeControlGrain : ApplicationGrain;

public sealed class ProcessGrain : ApplicationGrain;

public sealed class RenewalGrain : ApplicationGrain;

public sealed class SliverGrain : ApplicationGrain;

public sealed class WitnessGrain : ApplicationGrain;

[GrainType("webhook")]
public sealed class CallbackGrain : ApplicationGrain;

/// <summary>An application's storage provider, which happens to have the name that operators use for ours.</summary>
internal sealed class ApplicationStorage : IProviderBuilder<ISiloBuilder>
{
    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection) =>
        builder.AddMemoryGrainStorage(name!);
}
