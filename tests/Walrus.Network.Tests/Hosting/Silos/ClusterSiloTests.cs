using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Walrus.Hosting.Options;
using Walrus.Hosting.Process;
using Walrus.Storage.Postgres.Journals;

namespace Walrus.Network.Tests.Hosting.Silos;

public sealed class ClusterSiloTests
{
    [Fact]
    public void A_silo_port_that_is_in_use_is_rejected_with_the_setting_name()
    {
        using TcpListener taken = new(IPAddress.Loopback, 0);
        taken.Start();
        int port = ((IPEndPoint)taken.LocalEndpoint).Port;
        Assert.StartsWith($"Orleans:Endpoints:SiloPort {port}: cannot listen", Refusal($"{port}"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0")]
    [InlineData("70000")]
    [InlineData("first")]
    public void An_invalid_silo_port_is_rejected(string text) =>
        Assert.Equal($"Orleans:Endpoints:SiloPort {text}: expected a port from 1 to 65535.", Refusal(text));

    /// <summary>
    /// The ledger's lock is released 15 s after its holder stops responding, so the cluster must detect the failure by then.
    /// </summary>
    [Fact]
    public void An_unresponsive_process_is_declared_dead_within_15_seconds()
    {
        HostApplicationBuilder host = Host.CreateEmptyApplicationBuilder(settings: null);
        host.Configuration["Walrus:Data"] = "memory";
        ServerOptions options = ServerOptions.From(host.Configuration);
        host.UseOrleans(silo => silo.UseWalrusCluster(options, host.Configuration));
        ClusterMembershipOptions membership =
            host.Services.BuildServiceProvider().GetRequiredService<IOptions<ClusterMembershipOptions>>().Value;
        Assert.InRange(
            membership.MaxProbeTimeout * membership.NumMissedProbesLimit, TimeSpan.Zero, new PostgresJournalOptions().SilenceLimit);
    }

    private static string Refusal(string port)
    {
        HostApplicationBuilder host = Host.CreateEmptyApplicationBuilder(settings: null);
        host.Configuration["Walrus:Data"] = "memory";
        host.Configuration["Orleans:Endpoints:SiloPort"] = port;
        ServerOptions options = ServerOptions.From(host.Configuration);
        return Assert.Throws<OptionException>(() => host.UseOrleans(silo => silo.UseWalrusCluster(options, host.Configuration))).Message;
    }
}
