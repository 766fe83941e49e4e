using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Http;
using Walrus.Gateway.Publishing;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.ServiceDefaults;

namespace Walrus.Gateway.Development;

/// <summary>
/// The fault injection, clock and faucet endpoints of a development network (interfaces 4). They are intended for tools that the server's
/// owner runs. Requests from web pages are rejected, including stored pages that this gateway serves on the same origin.
/// </summary>
internal sealed class DevelopmentEndpoints(
    INodeControls nodes, ClockDriver clock, Ed25519Account faucet, AccountSubmitters submitters, LedgerReplica replica)
{
    private const string OwnerOnly =
        "development controls are for the user who runs this server, with tools on the same machine and not through a proxy or a web page";

    public void Map(IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapGroup("/dev/v1");
        // This route has a looser check, because the node list contains no secrets and Aspire's dashboard links to it.
        group.MapGet("/nodes", Guarded(ListAsync, static request => ServerOwner.IsConnected(request) && request.Headers.Origin.Count == 0));
        group.MapPost("/nodes/{index:int}/stop", Guarded(http => SwitchAsync(http, nodes.StopAsync)));
        group.MapPost("/nodes/{index:int}/start", Guarded(http => SwitchAsync(http, nodes.StartAsync)));
        group.MapPost("/nodes/{index:int}/faults", Guarded(InjectAsync));
        group.MapPost("/clock/advance", Guarded(AdvanceAsync));
        group.MapPost("/faucet", Guarded(PayAsync));
    }

    public static RequestDelegate Guarded(RequestDelegate handler) => Guarded(handler, ServerOwner.Sent);

    private static RequestDelegate Guarded(RequestDelegate handler, Func<HttpRequest, bool> isAllowed) => Refusals.Guard(
        http =>
        {
            if (!isAllowed(http.Request))
                throw Refusals.Ledger(ErrorStatus.PermissionDenied, "LOOPBACK_ONLY", OwnerOnly);
            http.Response.Headers.Remove("Access-Control-Allow-Origin");
            ServerOwner.HideFromPages(http.Response);
            return handler(http);
        },
        ErrorDomains.Ledger);

    private async Task ListAsync(HttpContext http) =>
        await NodeControlResponses.ListAsync(http, await nodes.ListAsync(http.RequestAborted));

    private static Task SwitchAsync(HttpContext http, Func<int, CancellationToken, Task<bool>> turn) =>
        NodeControlResponses.ControlAsync(http, turn, "FAULT_NOT_SUPPORTED");

    private async Task InjectAsync(HttpContext http)
    {
        using JsonDocument body = await ReadBodyAsync(http);
        NodeFault fault = ReadFault(body.RootElement);
        await SwitchAsync(http, (index, cancellationToken) => nodes.InjectAsync(index, fault, cancellationToken));
    }

    private static NodeFault ReadFault(JsonElement body)
    {
        if (body.ValueKind != JsonValueKind.Object || !body.TryGetProperty("kind", out JsonElement kind)
            || kind.ValueKind != JsonValueKind.String
            || !NodeFault.TryParseKind(kind.GetString(), out NodeFaultKind known))
            throw RefusalException.Malformed($"'kind' must be one of {string.Join(", ", NodeFault.Names)}");
        double rate = 1;
        if (body.TryGetProperty("rate", out JsonElement share)
            && (share.ValueKind != JsonValueKind.Number || !share.TryGetDouble(out rate) || rate is not (>= 0 and <= 1)))
            throw RefusalException.Malformed("'rate' must be a number from 0 to 1");
        int seed = 0;
        if (body.TryGetProperty("seed", out JsonElement number)
            && (number.ValueKind != JsonValueKind.Number || !number.TryGetInt32(out seed)))
            throw RefusalException.Malformed("'seed' must be a whole number");
        return new NodeFault(known, rate, seed);
    }

    private async Task AdvanceAsync(HttpContext http)
    {
        using JsonDocument body = await ReadBodyAsync(http);
        if (TryGetCount(body, "epochs", out uint epochs))
            await clock.AdvanceEpochsAsync(epochs, http.RequestAborted);
        else if (TryGetCount(body, "seconds", out uint seconds))
            await clock.AdvanceAsync(TimeSpan.FromSeconds(seconds), http.RequestAborted);
        else
            throw RefusalException.Malformed("the body must be {\"seconds\":n} or {\"epochs\":n}");
        ClockReading reading = clock.Read();
        await http.RecordAsync(new ClockBody(reading.Now, reading.Epoch.Value));
    }

    private async Task PayAsync(HttpContext http)
    {
        using JsonDocument body = await ReadBodyAsync(http);
        if (!body.RootElement.TryText("address", out string? text) || !Address.TryParseRecipient(text, out Address address))
            throw RefusalException.Malformed("'address' must be 0x and 64 hexadecimal digits");
        replica.RequireNoObjectAt(address);
        if (!body.RootElement.TryGetProperty("amount", out JsonElement number) || !TryGetAmount(number, out ulong amount))
            throw RefusalException.Malformed("'amount' must be a whole number of FROST above 0");
        try
        {
            TransactionEffects effects = await submitters.For(faucet)
                .SubmitAsync(new TransactionBuilder().Add(new TransferWal(address, amount)), http.RequestAborted);
            await http.RecordAsync(new FaucetBody(effects.Digest.ToString()));
        }
        catch (LedgerRefusedException exception)
        {
            await http.ErrorAsync(exception.ToEnvelope() with { Message = exception.Message });
        }
    }

    private static bool TryGetCount(JsonDocument body, string name, out uint count)
    {
        count = 0;
        return body.RootElement.ValueKind == JsonValueKind.Object && body.RootElement.TryGetProperty(name, out JsonElement value)
            && value.ValueKind == JsonValueKind.Number && value.TryGetUInt32(out count) && count > 0;
    }

    /// <summary>
    /// Reads an amount. The ledger's JSON uses decimal strings for amounts, but a number is also accepted (interfaces 2).
    /// </summary>
    private static bool TryGetAmount(JsonElement value, out ulong amount)
    {
        amount = 0;
        return value.ValueKind switch
        {
            JsonValueKind.Number => value.TryGetUInt64(out amount),
            JsonValueKind.String => ulong.TryParse(
                value.GetString(), System.Globalization.NumberStyles.None, System.Globalization.CultureInfo.InvariantCulture, out amount),
            _ => false,
        } && amount > 0;
    }

    /// <summary>Parses the body as JSON regardless of its media type, so that a plain <c>curl -d</c> works.</summary>
    private static async Task<JsonDocument> ReadBodyAsync(HttpContext http)
    {
        try
        {
            return (await JsonDocument.ParseAsync(http.Request.Body, default, http.RequestAborted)).RequireUnicode();
        }
        catch (JsonException exception)
        {
            throw RefusalException.Malformed(exception.Message);
        }
    }
}
