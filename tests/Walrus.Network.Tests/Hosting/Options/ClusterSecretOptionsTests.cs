using System.Net;
using Microsoft.Extensions.Configuration;
using Walrus.Hosting.Clusters;
using Walrus.Hosting.Options;
using Walrus.Hosting.Silos;

namespace Walrus.Network.Tests.Hosting.Options;

public sealed class ClusterSecretOptionsTests
{
    private const string Secret = "--Walrus:ClusterSecret=q0jB4m1v7Zt0b8cXy2Ew5Hn6Rk9Ls3Ud+Pf/AgTiVoM=";
    private const string Database = "--ConnectionStrings:walrusdb=Host=127.0.0.1";

    [Fact]
    public void A_secret_and_a_database_imply_cluster_defaults_without_overriding_explicit_settings()
    {
        using ConfigurationManager configuration = Configure(Secret, Database, "--Orleans:GrainStorage:Default:ProviderType=Memory");
        ServerOptions options = ServerOptions.From(configuration);
        Assert.Equal((true, StorageKind.Postgres, false, 1), (options.IsCluster, options.Journal, options.Dev, options.HostedNodes));

        ImpliedSettings.AddTo(configuration, options with { ClusterAddress = IPAddress.Parse("192.0.2.7") });
        Assert.Equal("walrusdb", configuration["Orleans:Clustering:ConnectionName"]);
        Assert.Equal("Memory", configuration["Orleans:GrainStorage:Default:ProviderType"]);
        Assert.Equal(("192.0.2.7", "11111"), (configuration[ImpliedSettings.AddressKey], configuration["Orleans:Endpoints:SiloPort"]));
    }

    [Theory]
    [InlineData("--Walrus:ClusterSecret=hunter2", "--cluster-secret: expected 256 random bits")]
    [InlineData("--Walrus:ClusterSecret=", "--cluster-secret: the value is empty")]
    [InlineData("--Walrus:Seed=1", "--seed: ")]
    [InlineData("--Walrus:Dev=true", "--dev: ")]
    [InlineData("--Walrus:NodeName=../up", "--node-name ../up: ")]
    [InlineData("--Walrus:NodeName=treasury", "--node-name treasury: ")]
    [InlineData("--Walrus:Nodes=7 --Walrus:Shards=5", "--nodes 7: ")]
    public void An_invalid_setting_is_rejected_with_its_option_name(string settings, string error)
    {
        using ConfigurationManager configuration = Configure([Secret, Database, .. settings.Split(' ')]);
        Assert.StartsWith(error, Assert.Throws<OptionException>(() => ServerOptions.From(configuration)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_reads_its_name_from_its_data_folder()
    {
        using TemporaryFolder data = new();
        using ConfigurationManager configuration = Configure(Secret, Database, $"--Walrus:Data={data.Path}");
        ServerOptions options = ServerOptions.From(configuration);
        Assert.Null(ClusterEntry.RecallName(options).NodeName);
        Directory.CreateDirectory(data.Of("slivers/node-2"));
        Assert.Equal("node-2", ClusterEntry.RecallName(options).NodeName);
        Directory.CreateDirectory(data.Of("slivers/node-3"));
        Assert.Contains(
            "holds 2 nodes", Assert.Throws<OptionException>(() => ClusterEntry.RecallName(options)).Message, StringComparison.Ordinal);
        File.WriteAllText(data.Of("node-name"), "node-3\n");
        Assert.Equal("node-3", ClusterEntry.RecallName(options).NodeName);
    }

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("127.0.0.1:6432,127.0.0.2")]
    [InlineData("localhost:6432")]
    [InlineData("/run/postgresql")]
    public async Task The_local_address_is_inferred_from_any_form_of_database_host(string hosts) =>
        Assert.Equal(IPAddress.Loopback, await HostAddress.GuessAsync(hosts, TestContext.Current.CancellationToken));

    private static ConfigurationManager Configure(params string[] settings)
    {
        ConfigurationManager configuration = new();
        configuration.AddCommandLine(settings);
        return configuration;
    }
}
