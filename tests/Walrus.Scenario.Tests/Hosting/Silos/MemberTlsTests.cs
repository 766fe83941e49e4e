using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Core.Signatures;
using Walrus.Hosting.Silos;

namespace Walrus.Scenario.Tests.Hosting.Silos;

/// <summary>A silo sends a preamble on every connection that it accepts, so receiving a byte shows that a peer was admitted.</summary>
public sealed class MemberTlsTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_silo_admits_only_members_once_the_last_one_of_release_1_6_has_left()
    {
        int port = FreePorts.Take();
        using IHost old = await StartAsync(FreePorts.Take(), hasKey: false);
        using IHost first = await StartAsync(port, hasKey: true);
        Assert.True(await IsGreetedAsync(port, key: null));

        await old.StopAsync(Stop);
        using IHost second = await StartAsync(FreePorts.Take(), hasKey: true);

        Assert.False(await IsGreetedAsync(port, key: null));
        Assert.False(await IsGreetedAsync(port, new SiloKey()));
        Assert.True(await IsGreetedAsync(port, second.Services.GetRequiredService<SiloKey>()));
        await second.StopAsync(Stop);
        await first.StopAsync(Stop);
    }

    /// <summary>Starts a silo. It joins only if it can call every member.</summary>
    private async Task<IHost> StartAsync(int port, bool hasKey)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(
        [
            new("Orleans:Clustering:ProviderType", "AdoNet"), new("Orleans:Clustering:Invariant", "Microsoft.Data.Sqlite"),
            new("Orleans:Clustering:ConnectionString", $"Data Source={_folder.Of("cluster.db")}"),
        ]);
        OrleansDefaults.Apply(builder.Configuration, dataFolder: null);
        builder.Services.AddSingleton(TimeProvider.System);
        builder.UseOrleans(silo =>
        {
            silo.ConfigureEndpoints(IPAddress.Loopback, port, gatewayPort: 0);
            if (hasKey)
                MemberTls.AddTo(silo);
        });
        IHost host = builder.Build();
        await host.StartAsync(Stop);
        return host;
    }

    private static async Task<bool> IsGreetedAsync(int port, SiloKey? key)
    {
        using TcpClient connection = new();
        await connection.ConnectAsync(IPAddress.Loopback, port, Stop);
        await using Stream stream = key is null ? connection.GetStream() : new SslStream(connection.GetStream());
        try
        {
            if (stream is SslStream tls)
            {
                SslClientAuthenticationOptions options = new()
                {
                    TargetHost = "silo",
                    ClientCertificateContext = key!.Key.CreateCertificate("silo"),
                    RemoteCertificateValidationCallback = static (_, shown, _, _) => !NetworkKey.PublicKeyOf(shown).IsEmpty,
                };
                await tls.AuthenticateAsClientAsync(options, Stop);
            }

            // A preamble begins with its length.
            await stream.WriteAsync(new byte[] { 80, 0, 0, 0 }, Stop);
            return await stream.ReadAsync(new byte[1], Stop) == 1;
        }
        catch (Exception ex) when (ex is IOException or AuthenticationException)
        {
            return false;
        }
    }
}
