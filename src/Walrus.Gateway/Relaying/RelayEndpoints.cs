using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Buffers;
using Walrus.Client.Json;
using Walrus.Client.Writing;
using Walrus.Core.Messages;
using Walrus.Gateway.Http;
using Walrus.Gateway.Publishing;
using Walrus.Storage.Spooling;

namespace Walrus.Gateway.Relaying;

/// <summary><c>GET /v1/tip-config</c> and <c>POST /v1/blob-upload-relay</c> (HTTP API 8). Errors are plain text.</summary>
internal sealed class RelayEndpoints(UploadRelay relay, UploadIntake intake)
{
    public void Map(IEndpointRouteBuilder routes, StoreRoutes stores)
    {
        // This relay does not require a tip.
        routes.MapMethods("/v1/tip-config", [HttpMethods.Get, HttpMethods.Head], static http =>
            http.JsonAsync(static json => json.WriteStringValue("no_tip")));
        routes.MapPost("/v1/blob-upload-relay", stores.Around(StoreAsync));
    }

    private async Task StoreAsync(HttpContext http)
    {
        UploadBody body = new(http);
        try
        {
            RelayRequest request = RelayRequest.Parse(http.Request.Query);
            await using Upload upload =
                await intake.ReceiveAsync(http, body, () => relay.RequireRegisteredAsync(request, http.RequestAborted));
            ConfirmationCertificate certificate = await relay.StoreAsync(upload.Spool, request, http.RequestAborted);
            await http.RecordAsync(new RelayedBlobBody(
                [.. request.Blob.Bytes.ToArray()],
                new CertificateBody([.. certificate.Signers], [.. certificate.SerializedMessage.Span], certificate.Signature.ToArray())));
        }
        catch (Exception ex) when (CodeOf(ex) is { } code)
        {
            await http.RefuseAsync(
                code, code == StatusCodes.Status500InternalServerError ? $"internal client error: {ex.Message}" : ex.Message);
        }
    }

    private static int? CodeOf(Exception refused) => refused switch
    {
        RefusalException refusal => refusal.StatusCode,
        MemoryBudgetException => StatusCodes.Status429TooManyRequests,
        SpoolFullException => StatusCodes.Status503ServiceUnavailable,
        InsufficientConfirmationsException => StatusCodes.Status500InternalServerError,
        _ => null,
    };
}
