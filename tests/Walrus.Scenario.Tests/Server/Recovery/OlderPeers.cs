using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Walrus.Runtime.Placement;
using Walrus.S3.Maintenance;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Tells a process that the others of its cluster run another release.</summary>
internal sealed class OlderPeers : ISiloMetadataCache
{
    public string Release { get; set; } = "1.6";

    public UpgradeGate CreateGate(IServiceProvider services) => ActivatorUtilities.CreateInstance<UpgradeGate>(
        services, new ClusterRelease(services.GetRequiredService<ISiloStatusOracle>(), this));

    public SiloMetadata GetSiloMetadata(SiloAddress siloAddress)
    {
        // Orleans has no public way to add entries to SiloMetadata.
        SiloMetadata metadata = new();
        typeof(SiloMetadata).GetProperty(nameof(SiloMetadata.Metadata))!
            .SetValue(metadata, metadata.Metadata.Add(ClusterRelease.MetadataKey, Release));
        return metadata;
    }
}
