using System.Globalization;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Walrus.Client.StorageNodes;
using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Runtime.Contracts;

namespace Walrus.Node.Http;

/// <summary>
/// Serves a node's signature of a ledger block, which other nodes collect for a checkpoint. The committee may span several clusters that
/// can reach each other's nodes only over HTTP. This extends the storage-node API.
/// </summary>
internal static class CheckpointEndpoints
{
    private const int SignedAtOnce = 4;
    private static readonly string[] Methods = [HttpMethods.Get];

    /// <summary>
    /// Maps <c>GET /v1/checkpoints/{height}/signature</c>, which has the same response format as the confirmation routes.
    /// </summary>
    public static IEndpointRouteBuilder MapCheckpointApi(this IEndpointRouteBuilder routes, INodeGrain node)
    {
        ArgumentNullException.ThrowIfNull(routes);
        ArgumentNullException.ThrowIfNull(node);
        RefusalGuard guard = new(routes.ServiceProvider.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(CheckpointEndpoints)));
        RequestSlots slots = new(SignedAtOnce);
        routes.MapMethods(
            "/v1/checkpoints/{height}/signature", Methods, guard.Around(context => slots.UseAsync(() => SignAsync(context, node))));
        return routes;
    }

    private static async Task SignAsync(HttpContext context, INodeGrain node)
    {
        if (!ulong.TryParse(context.GetRouteValue("height") as string, NumberStyles.None, CultureInfo.InvariantCulture, out ulong height))
            throw RefusalException.Malformed("Invalid URL: the height is not an unsigned 64-bit integer");
        byte[] bytes = await node.SignCheckpointAsync(height)
            ?? throw new StorageNodeRefusalException(StorageNodeReason.Unavailable, $"this node has not executed block {height} yet");
        SignedMessage signed = BcsFormat.FromBytes<SignedMessage>(bytes);
        await context.SuccessAsync(StatusCodes.Status200OK, writer =>
        {
            writer.WriteStartObject();
            writer.WritePropertyName("signed"u8);
            JsonSerializer.Serialize(writer, signed);
            writer.WriteEndObject();
        });
    }
}
