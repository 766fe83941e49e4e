using System.Security.Cryptography;
using Walrus.Support.Hosts;
using Walrus.System.Tests.Cluster.Hosts;

namespace Walrus.System.Tests.Cluster.Security;

/// <summary>Starts the hosts of a <see cref="HostCluster"/> from a secret alone, without its genesis file and keys.</summary>
internal static class SecretCluster
{
    /// <summary>
    /// The plan for a cluster that uses a secret. All processes start together, because no node becomes ready until the others have
    /// started. S3 does not need to be funded with a transfer.
    /// </summary>
    public static HostPlan Plan { get; } = new() { StartsAtOnce = true, HasS3 = false };

    public static string NewSecret() => Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    /// <summary>Starts a cluster that was created from <see cref="Plan"/>, using only a secret and a database connection string.</summary>
    public static Task StartWithSecretAsync(this HostCluster cluster, string secret, string database, params string[] gatewayOptions) =>
        cluster.StartAsync((host, command, environment) =>
        {
            command.Clear();
            command.AddRange(cluster.Nodes.Contains(host) ? NodeCommand(host) : [.. GatewayCommand(host), .. gatewayOptions]);
            command.AddRange(["--nodes", $"{Plan.Nodes}", "--shards", $"{Plan.Shards}", "--epoch", Plan.Epoch]);
            foreach (string setting in environment.Keys.Where(static name => name.Contains("__", StringComparison.Ordinal)).ToList())
                environment.Remove(setting);
            (environment["Walrus__ClusterSecret"], environment["ConnectionStrings__walrusdb"]) = (secret, database);
        });

    public static string[] NodeCommand(TestHost host) => Command(host, "node", "--node-port", $"{HostCluster.NodeBasePort}");

    private static string[] GatewayCommand(TestHost host) =>
        Command(
            host, "gateway,s3", "--gateway-port", $"{HostCluster.GatewayPort}", "--s3-port", $"{HostCluster.S3Port}", "--open-gateway",
            "true");

    private static string[] Command(TestHost host, string roles, params string[] ports) =>
        [.. HostCluster.Server, "--roles", roles, "--data", Path.Combine(host.Folder, "data"), .. ports];
}
