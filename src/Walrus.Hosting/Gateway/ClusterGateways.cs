using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Walrus.Gateway.Resuming;

namespace Walrus.Hosting.Gateway;

/// <summary>Finds the gateways of a cluster: each process puts its gateway's name and address into its silo's metadata.</summary>
internal static class ClusterGateways
{
    /// <summary>Key of the metadata.</summary>
    public const string MetadataKey = "gateway";

    /// <summary>The metadata value for a gateway.</summary>
    public static string Describe(string spoolFolder, IPEndPoint endpoint) => $"{GatewayName.Of(spoolFolder)} {endpoint}";

    /// <summary>Finds the gateways of the silos that are active.</summary>
    public static FindGateway Among(IServiceProvider services)
    {
        ISiloStatusOracle silos = services.GetRequiredService<ISiloStatusOracle>();
        ISiloMetadataCache metadata = services.GetRequiredService<ISiloMetadataCache>();
        return name => silos.GetApproximateSiloStatuses(onlyActive: true).Keys
            .Select(silo => metadata.GetSiloMetadata(silo).Metadata.TryGetValue(MetadataKey, out string? gateway) ? Find(name, gateway, silo.Endpoint.Address) : null)
            .FirstOrDefault(static found => found is not null);
    }

    /// <summary>Where the gateway of a silo listens, if it has this name. One that listens on every address is reached where its silo is.</summary>
    internal static Uri? Find(string name, string gateway, IPAddress silo)
    {
        if (gateway.Split(' ') is not [string known, string address] || known != name || !IPEndPoint.TryParse(address, out IPEndPoint? endpoint))
            return null;
        bool isEvery = endpoint.Address.Equals(IPAddress.Any) || endpoint.Address.Equals(IPAddress.IPv6Any);
        return new Uri($"http://{(isEvery ? new IPEndPoint(silo, endpoint.Port) : endpoint)}");
    }
}
