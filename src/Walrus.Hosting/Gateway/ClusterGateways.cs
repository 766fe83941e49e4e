using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Walrus.Gateway.Resuming;
using Walrus.Hosting.Tls;

namespace Walrus.Hosting.Gateway;

/// <summary>
/// Finds the gateways of a cluster. Each process publishes its gateway's name and address in its silo's metadata, along with the
/// fingerprint of its <see cref="InternalTls"/> certificate if TLS is enabled.
/// </summary>
internal static class ClusterGateways
{
    /// <summary>The key of the silo metadata entry.</summary>
    public const string MetadataKey = "gateway";

    /// <summary>Builds the silo metadata value that describes a gateway.</summary>
    public static string Describe(string spoolFolder, IPEndPoint endpoint, string? fingerprint = null) =>
        $"{GatewayName.Of(spoolFolder)} {endpoint} {fingerprint}".TrimEnd();

    /// <summary>Finds the gateways of the silos that are active.</summary>
    public static FindGateway Among(IServiceProvider services) => name =>
        Active(services).Select(found => Find(name, found.Gateway, found.Silo)).FirstOrDefault(static url => url is not null);

    /// <summary>Trusts only the certificates of the active silos' gateways.</summary>
    public static TrustGateways Trust(IServiceProvider services) =>
        new(InternalTls.Pin(shown => Active(services).Any(found => found.Gateway.Split(' ') is [_, _, string known] && known == shown)));

    /// <summary>
    /// Returns the URL of a silo's gateway if it has the given name. A gateway that listens on a wildcard address is reached at the silo's
    /// address.
    /// </summary>
    internal static Uri? Find(string name, string gateway, IPAddress silo)
    {
        if (gateway.Split(' ') is not [string known, string address, .. var fingerprint] || known != name)
            return null;
        if (!IPEndPoint.TryParse(address, out IPEndPoint? endpoint))
            return null;
        bool isEvery = endpoint.Address.Equals(IPAddress.Any) || endpoint.Address.Equals(IPAddress.IPv6Any);
        return new Uri($"{(fingerprint is [] ? "http" : "https")}://{(isEvery ? new IPEndPoint(silo, endpoint.Port) : endpoint)}");
    }

    private static IEnumerable<(string Gateway, IPAddress Silo)> Active(IServiceProvider services)
    {
        ISiloMetadataCache metadata = services.GetRequiredService<ISiloMetadataCache>();
        foreach (SiloAddress silo in services.GetRequiredService<ISiloStatusOracle>().GetApproximateSiloStatuses(onlyActive: true).Keys)
        {
            if (metadata.GetSiloMetadata(silo).Metadata.TryGetValue(MetadataKey, out string? gateway))
                yield return (gateway, silo.Endpoint.Address);
        }
    }
}
