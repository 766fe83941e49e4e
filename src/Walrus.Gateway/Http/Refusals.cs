using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Core.Identifiers;

namespace Walrus.Gateway.Http;

/// <summary>Sends the gateway's error responses (HTTP API 2), and creates the errors that several routes share.</summary>
internal static class Refusals
{
    /// <summary>Creates the error for a blob that is blocked by this gateway, by the network, or by the nodes that store it.</summary>
    public static RefusalException Blocked(BlobId blob) =>
        new(ErrorStatus.UnavailableForLegalReasons, "FORBIDDEN_BLOB", $"the blob {blob} is blocked");

    /// <summary>Creates the error for a site or blob object that the operator has blocked.</summary>
    public static RefusalException Blocked(ObjectId id) =>
        new(ErrorStatus.UnavailableForLegalReasons, "FORBIDDEN_BLOB", $"the site or object {id} is blocked");

    public static RefusalException BlobNotFound(string message) => new(ErrorStatus.NotFound, "BLOB_NOT_FOUND", message);

    /// <summary>Creates the error for a body that can be parsed but lacks the content that the route needs.</summary>
    public static RefusalException Invalid(string message) => new(ErrorStatus.InvalidArgument, "MALFORMED_REQUEST", message);

    /// <summary>Creates the error for a request that its upload token does not allow (HTTP API 6).</summary>
    public static RefusalException Token(string reason, string message, ErrorStatus status = ErrorStatus.FailedPrecondition) =>
        new(status, reason, message, ErrorDomains.PublisherAuthentication);

    /// <summary>Creates an error for the ledger API or a development control (interfaces 2).</summary>
    public static RefusalException Ledger(ErrorStatus status, string reason, string message) =>
        new(status, reason, message, ErrorDomains.Ledger);

    /// <summary>Wraps a handler so that any refusal that it throws is sent as an error response.</summary>
    /// <param name="envelopeDomain">The error domain for malformed requests, on routes that never respond in plain text.</param>
    public static RequestDelegate Guard(RequestDelegate handler, string? envelopeDomain = null) => async http =>
    {
        try
        {
            await handler(http);
        }
        catch (RefusalException ex) when (!http.Response.HasStarted)
        {
            if (ex.Envelope is null && envelopeDomain is not null)
                await http.ErrorAsync(ErrorStatus.InvalidArgument, "MALFORMED_REQUEST", ex.Message, envelopeDomain);
            else
                await http.RefuseAsync(ex);
        }
    };

    public static Task RefuseAsync(this HttpContext http, RefusalException refusal) =>
        refusal.Envelope is { } envelope ? http.ErrorAsync(envelope) : http.RefuseAsync(refusal.StatusCode, refusal.Message);

    /// <summary>
    /// Sends an error as one line of plain text. Browsers get an HTML page instead, and clients that accept JSON get an error envelope if
    /// the status has one.
    /// </summary>
    public static Task RefuseAsync(this HttpContext http, int code, string message)
    {
        if (http.Request.IsNavigation())
            return http.ErrorPageAsync(code, message);
        return ClassOf(code) is { } known && WantsJson(http.Request)
            ? http.ErrorAsync(known.Status, known.Reason, message.TrimEnd())
            : http.TextAsync(code, message);
    }

    private static bool WantsJson(HttpRequest request) =>
        request.GetTypedHeaders().Accept.Any(static type =>
            type.MediaType.Equals(WalrusJson.MediaType, StringComparison.OrdinalIgnoreCase));

    private static (ErrorStatus Status, string Reason)? ClassOf(int code) => code switch
    {
        StatusCodes.Status400BadRequest => (ErrorStatus.InvalidArgument, "MALFORMED_REQUEST"),
        StatusCodes.Status404NotFound => (ErrorStatus.NotFound, "NOT_FOUND"),
        StatusCodes.Status429TooManyRequests => (ErrorStatus.ResourceExhausted, "TOO_MANY_REQUESTS"),
        _ => null,
    };
}
