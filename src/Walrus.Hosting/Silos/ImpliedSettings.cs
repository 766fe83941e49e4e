using Microsoft.Extensions.Configuration;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Silos;

/// <summary>The Orleans settings that a cluster secret implies. Values that the operator has configured take precedence.</summary>
internal static class ImpliedSettings
{
    public const string AddressKey = "Orleans:Endpoints:AdvertisedIPAddress";

    private const string SiloPort = "11111";
    private static readonly string[] Providers = ["Orleans:Clustering", "Orleans:GrainStorage:Default"];

    public static void AddTo(IConfigurationManager configuration, ServerOptions options)
    {
        if (options.ClusterSecret is null)
            return;
        Dictionary<string, string?> implied =
            new() { [AddressKey] = $"{options.ClusterAddress}", ["Orleans:Endpoints:SiloPort"] = SiloPort };
        // If the operator has configured a clustering provider, no other providers are implied either.
        if (!OrleansDefaults.IsCluster(configuration))
        {
            foreach (string section in Providers.Where(section => !configuration.GetSection(section).Exists()))
            {
                implied[$"{section}:ProviderType"] = "AdoNet";
                implied[$"{section}:Invariant"] = "Npgsql";
                implied[$"{section}:ConnectionName"] =
                    options.PostgresConnection is null ? ServerOptions.S3Name : ServerOptions.PostgresName;
            }
        }

        configuration.AddInMemoryCollection([.. implied.Where(setting => string.IsNullOrEmpty(configuration[setting.Key]))]);
    }
}
