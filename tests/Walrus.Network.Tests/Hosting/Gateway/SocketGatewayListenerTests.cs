using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Walrus.Hosting.Gateway;
using Walrus.Hosting.Transport;

namespace Walrus.Network.Tests.Hosting.Gateway;

public sealed class SocketGatewayListenerTests
{
    [Fact]
    public async Task Kestrel_has_a_minimum_data_rate_for_responses_but_not_for_uploads()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        new SocketGatewayListener(new IPEndPoint(IPAddress.Loopback, 0)).Configure(builder.WebHost);
        await using WebApplication application = builder.Build();
        KestrelServerLimits limits = application.Services.GetRequiredService<IOptions<KestrelServerOptions>>().Value.Limits;
        Assert.Null(limits.MinRequestBodyDataRate);
        Assert.NotNull(limits.MinResponseDataRate);
    }

    [Fact]
    public async Task Listeners_keep_idle_connections_open_longer_than_load_balancers_do()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.ConfigureKestrel(static kestrel => kestrel.ListenOnSocket(new IPEndPoint(IPAddress.Loopback, 0)));
        await using WebApplication application = builder.Build();
        Assert.InRange(
            application.Services.GetRequiredService<IOptions<KestrelServerOptions>>().Value.Limits.KeepAliveTimeout,
            TimeSpan.FromMinutes(10.5), TimeSpan.FromMinutes(15));
    }
}
