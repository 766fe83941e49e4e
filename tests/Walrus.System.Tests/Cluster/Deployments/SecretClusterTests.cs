using System.Security.Cryptography;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Walrus.Support.Hosts;
using Walrus.System.Tests.Cluster.Hosts;
using static Walrus.System.Tests.Cluster.Deployments.DeploymentHosts;

namespace Walrus.System.Tests.Cluster.Deployments;

/// <summary>Tests two other ways to set up a cluster with a secret: from the Aspire manifest, and by migrating from key files.</summary>
[Suite(Suite.Deployments)]
[Needs(Tool.Hosts, Tool.Postgres, Tool.S3Clients)]
public sealed partial class SecretClusterTests
{
    private const string Put = "head -c 300000 /dev/urandom > $key; s3 mb s3://photos; s3 cp $key s3://photos/";
    private const string Get = "s3 cp s3://photos/$key - | cmp - $key";

    private readonly string _secret = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    [Fact]
    public async Task The_Aspire_manifest_containers_run_with_only_the_declared_parameters()
    {
        await using DeploymentHosts hosts = await CreateAsync("database");
        string file = Path.Combine(Repository.Root, "aspire-manifest.json");
        JsonObject resources = JsonNode.Parse(await File.ReadAllTextAsync(file))!["resources"]!.AsObject();
        Dictionary<string, HostService> containers = [];
        foreach ((string name, JsonNode? container) in resources.Where(static resource => resource.Value!["image"] is not null))
        {
            TestHost host = await hosts.Network.AddHostAsync(name);
            string volume = $"{container!["volumes"]![0]!["target"]}";
            containers[name] = StartServer(
                host,
                container["args"]!.AsArray().Select(argument => Resolve(argument).Replace(volume, host.Folder, StringComparison.Ordinal)),
                container["env"]!.AsObject().ToDictionary(variable => variable.Key, variable => Resolve(variable.Value)));
        }

        await WaitUntilReadyAsync(containers.Values);
        TestHost gateway = containers["gateway"].Host;
        await UseS3Async(gateway, gateway, $"{gateway.Folder}/gateway/s3.env", $"key=photo; {Put}; {Get}");
        Assert.All(containers.Values, static container => Assert.Empty(container.Exits));

        string Resolve(JsonNode? text) => Expression().Replace($"{text}", match => match.Groups[1].Value.Split('.') switch
        {
            ["cluster-secret", "value"] => _secret,
            ["token-secret", "value"] => "signs-tokens",
            ["dashboard-token", "value"] => "signs-in-to-the-dashboard",
            ["walrusdb", "connectionString"] => hosts.Database.ConnectionString,
            [string resource, "bindings", string binding, "targetPort"] => $"{resources[resource]!["bindings"]![binding]!["targetPort"]}",
            _ => throw new NotSupportedException($"A publisher would have to provide {match.Value}."),
        });
    }

    [Fact]
    public async Task A_cluster_can_migrate_from_key_files_to_a_secret()
    {
        await using HostCluster cluster = await HostCluster.CreateAsync(new HostPlan(Nodes: 2, Gateways: 1));
        await cluster.StartAsync();
        HostService[] members = [.. cluster.Members.Select(host => cluster[host])];
        string rootKey = Path.Combine(cluster.Client.Folder, "s3.env");
        File.Copy(Path.Combine(cluster.Gateways[0].Folder, "data", "s3.env"), rootKey);
        await UseS3Async(cluster.Client, cluster.Gateways[0], rootKey, $"key=old; {Put}");

        await RestartAsync(members, member => member.Environment["Walrus__ClusterSecret"] = _secret);
        await UseS3Async(cluster.Client, cluster.Gateways[0], rootKey, $"key=old; {Get}");
        string imported = await cluster.RunAsync(cluster.Client, $"""
            export Walrus__ClusterSecret={_secret} ConnectionStrings__walrusdb='{cluster.Database.ConnectionString}'
            walrus cluster import --keys {cluster.KeysFolder} 2>&1
            walrus cluster genesis --out genesis.bin >/dev/null; cmp genesis.bin {cluster.GenesisFile}
            rm -r {cluster.KeysFolder} {cluster.GenesisFile}
            """);
        Assert.Matches(@"^networkId +0x\w+\nkeys +7\n$", imported);

        await RestartAsync(members, member =>
        {
            string roles = member.Command[member.Command.IndexOf("--roles") + 1];
            member.Command.RemoveRange(HostCluster.Server.Length, member.Command.Count - HostCluster.Server.Length);
            member.Command.AddRange(["--roles", roles, "--data", "data"]);
            foreach (string setting in member.Environment.Keys.Where(static key => key.Contains("__", StringComparison.Ordinal)).ToList())
                member.Environment.Remove(setting);
            member.Environment["Walrus__ClusterSecret"] = _secret;
            member.Environment["ConnectionStrings__walrusdb"] = cluster.Database.ConnectionString;
        });
        await UseS3Async(cluster.Client, cluster.Gateways[0], rootKey, $"key=old; {Get}; key=new; {Put}; {Get}");
    }

    private static async Task RestartAsync(HostService[] members, Action<HostService> change)
    {
        await Task.WhenAll(members.Select(static member => member.StopAsync()));
        foreach (HostService member in members)
        {
            change(member);
            member.Start();
        }

        await WaitUntilReadyAsync(members);
    }

    private static Task<string> UseS3Async(TestHost client, TestHost gateway, string rootKey, string commands) => client.RunAsync($$"""
        export $(grep _KEY {{rootKey}}) AWS_EC2_METADATA_DISABLED=true HOME=$PWD
        s3() { aws --endpoint-url http://{{gateway.Address}}:31417 s3 "$@"; }
        {{commands}}
        """);

    [GeneratedRegex(@"\{([\w.-]+)\}")]
    private static partial Regex Expression();
}
