using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.Hosting;
using Walrus.Core.Signatures;
using Walrus.Hosting.Silos;
using Walrus.Ledger.Founding;

namespace Walrus.Scenario.Tests.Hosting.Silos;

/// <summary>A silo sends a preamble on every connection that it accepts, so receiving a byte shows that a peer was admitted.</summary>
public sealed class SiloTlsTests
{
    private static readonly ClusterSecret Secret = ClusterSecret.TryParse("kq3Zr8vT1xYb6Nw0Lp5Hd9Sg2Jm7Cf4Ae8Uo1Ri6Xt0=")!;
    private static readonly ClusterSecret Other = ClusterSecret.TryParse("Vb7Qe2Ms9Kd4Wy1Tz6Gh3Ln8Pc5Ju0Fa7Xr2Oi9Dk4E=")!;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_silo_accepts_only_peers_that_have_the_same_secret()
    {
        int port = FreePorts.Take();
        using IHost first = await StartAsync(port, port);
        // The second silo reads the membership table from the first.
        using IHost second = await StartAsync(FreePorts.Take(), port);

        Assert.True(await IsGreetedAsync(port, Secret));
        Assert.False(await IsGreetedAsync(port, Other));
        Assert.False(await IsGreetedAsync(port, secret: null));

        await second.StopAsync(Stop);
        await first.StopAsync(Stop);
    }

    private static async Task<IHost> StartAsync(int port, int firstPort)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        IPEndPoint first = new(IPAddress.Loopback, firstPort);
        builder.UseOrleans(silo => new SiloTls(Secret).AddTo(silo.UseLocalhostClustering(port, gatewayPort: 0, first)));
        IHost host = builder.Build();
        await host.StartAsync(Stop);
        return host;
    }

    private static async Task<bool> IsGreetedAsync(int port, ClusterSecret? secret)
    {
        using TcpClient connection = new();
        await connection.ConnectAsync(IPAddress.Loopback, port, Stop);
        await using SslStream tls = new(connection.GetStream());
        SslClientAuthenticationOptions options = new()
        {
            TargetHost = "silo",
            ClientCertificateContext = secret is null ? null : KeyOf(secret).CreateCertificate("silo"),
            RemoteCertificateValidationCallback = (_, shown, _, _) =>
                NetworkKey.PublicKeyOf(shown).Span.SequenceEqual(KeyOf(Secret).PublicKey.Span),
        };
        try
        {
            await tls.AuthenticateAsClientAsync(options, Stop);
            return await tls.ReadAsync(new byte[1], Stop) == 1;
        }
        catch (Exception ex) when (ex is IOException or AuthenticationException)
        {
            return false;
        }
    }

    // All releases that run in one cluster must derive the key with this same purpose string.
    private static NetworkKey KeyOf(ClusterSecret secret) => NetworkKey.FromSeed(secret.Derive("tls/silo"));
}
