using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Serialization;
using Walrus.Core.Encoding;
using Walrus.Core.Parameters;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Transport.Memory;
using Walrus.Ledger;

namespace Walrus.Hosting.Process;

/// <summary>
/// Startup time is mostly single-threaded JIT compilation. These dry runs compile code on another core before it is needed.
/// </summary>
internal static class WarmUp
{
    /// <summary>Serves one request in memory. It must finish before the host starts, whose metrics would otherwise include it.</summary>
    public static async Task HttpAsync(IHostLifetime lifetime)
    {
        MemoryListeners memory = new();
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.Services.AddRoutingCore().AddSingleton(lifetime).AddSingleton<IConnectionListenerFactory>(memory);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static kestrel => kestrel.Listen(new MemoryEndPoint("warm-up:80")));
        await using WebApplication application = builder.Build();
        application.MapPut("/v1/{name}", static async (string name, HttpRequest request) =>
        {
            await request.Body.CopyToAsync(Stream.Null);
            return Results.Text(name);
        });
        await application.StartAsync();
        using (HttpClient http =
            new(new SocketsHttpHandler { UseProxy = false, ConnectCallback = (to, _) => new(memory.Connect(to.DnsEndPoint)!) }))
        {
            using ByteArrayContent body = new([1]);
            using HttpResponseMessage answer = await http.PutAsync(new Uri("http://warm-up/v1/blobs"), body);
            answer.EnsureSuccessStatusCode();
        }

        await application.StopAsync();
    }

    public static void ActorSerializer()
    {
        using ServiceProvider services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        services.GetRequiredService<Serializer>().SerializeToArray("walrus");
    }

    public static void LedgerAndEncoder(ProcessParts parts)
    {
        _ = new LedgerMachine(parts.Founding.Genesis, parts.Founding.Certificates);
        if (parts.Gateway is not null)
            new BlobEncoder(new RedStuffParameters(parts.Founding.Genesis.Shards))
                .ComputeMetadata(new MemoryBlobSource("walrus"u8.ToArray()));
    }
}
