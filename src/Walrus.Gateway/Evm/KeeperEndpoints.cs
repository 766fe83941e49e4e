using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Core.Encoding;
using Walrus.Gateway.Http;
using Walrus.Gateway.Publishing;

namespace Walrus.Gateway.Evm;

/// <summary>The keeper's client-facing operations. They reject requests by throwing <see cref="RefusalException"/>.</summary>
internal interface IKeeperService
{
    KeeperBody Describe();

    KeeperQuoteBody Quote(long[] sizes, string? token, ulong? seconds);

    KeeperOrderBody FindOrder(string id);

    KeeperEndowmentBody FindEndowment(ulong id);

    Task<KeeperOrderBody> TakeAsync(string id, IBlobSource blob, CancellationToken cancellationToken);
}

/// <summary>The keeper's routes (contracts 6). An upload needs no token, because its order pays for it.</summary>
internal sealed class KeeperEndpoints(IKeeperService? service, UploadIntake intake, StoreGuard guard)
{
    private const string Order = "/v1/evm/orders/{id}";

    private static readonly string[] Reading = [HttpMethods.Get, HttpMethods.Head];

    private IKeeperService Desk => service ?? throw new RefusalException(ErrorStatus.NotFound, "NO_KEEPER", "this gateway runs no keeper");

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapMethods("/v1/evm/keeper", Reading, Answer(_ => Desk.Describe()));
        routes.MapMethods("/v1/evm/quote", Reading, Answer(Quote));
        routes.MapMethods(Order, Reading, Answer(http => Desk.FindOrder(IdOf(http))));
        routes.MapMethods("/v1/evm/endowments/{id}", Reading, Answer(FindEndowment));
        routes.MapPut($"{Order}/blobs", new RequestDelegate(http => guard.RunAsync(http, () => TakeAsync(http))));
    }

    private static RequestDelegate Answer(Func<HttpContext, object> find) => Refusals.Guard(http =>
    {
        http.Response.Headers.CacheControl = "no-store";
        return http.RecordAsync(find(http));
    });

    private static string IdOf(HttpContext http) => (string)http.Request.RouteValues["id"]!;

    private static long ParseSize(string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long size)
        ? size
        : throw RefusalException.Malformed("query parameter 'sizes' must list the size of each blob in bytes");

    private KeeperEndowmentBody FindEndowment(HttpContext http) =>
        ulong.TryParse(IdOf(http), NumberStyles.None, CultureInfo.InvariantCulture, out ulong id)
            ? Desk.FindEndowment(id)
            : throw RefusalException.Malformed("an endowment's id is a whole number");

    private KeeperQuoteBody Quote(HttpContext http)
    {
        var query = QueryReader.Strict(http.Request.Query, "sizes", "token", "seconds");
        return Desk.Quote([.. (query.Text("sizes") ?? "").Split(',').Select(ParseSize)], query.Text("token"), query.LongNumber("seconds"));
    }

    private async Task TakeAsync(HttpContext http)
    {
        UploadBody body = new(http);
        KeeperOrderBody order = Desk.FindOrder(IdOf(http));
        if (order.Missing.Length > 0)
        {
            await using Upload upload = await intake.ReceiveAsync(http, body);
            order = await Desk.TakeAsync(IdOf(http), upload.Spool, http.RequestAborted);
        }

        await http.RecordAsync(order);
    }
}
