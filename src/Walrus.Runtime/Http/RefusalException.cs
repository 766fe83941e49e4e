using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Client.Text;

namespace Walrus.Runtime.Http;

/// <summary>
/// Ends a request with an error response (HTTP API 2). Throw it wherever the error is detected, and the route's exception handler sends the
/// response.
/// </summary>
internal sealed class RefusalException : Exception
{
    /// <summary>Creates an error that is sent as a JSON envelope.</summary>
    public RefusalException(ErrorStatus status, string reason, string message, string domain = ErrorDomains.Daemon)
        : this(new ErrorEnvelope(status, reason, domain, message))
    {
    }

    /// <summary>Creates an error that is sent as the given envelope.</summary>
    public RefusalException(ErrorEnvelope envelope, Exception? cause = null) : base(envelope.Message, cause) =>
        (StatusCode, Envelope) = (envelope.HttpCode, envelope);

    /// <summary>Creates a plain-text error. The message may quote the request, so control characters are escaped.</summary>
    public RefusalException(int statusCode, string message) : base(message.Visible()) => StatusCode = statusCode;

    /// <summary>The HTTP status code of the response.</summary>
    public int StatusCode { get; }

    /// <summary>The response body, or null for a plain-text error.</summary>
    public ErrorEnvelope? Envelope { get; }

    /// <summary>The code that clients switch on; null for plain text.</summary>
    public string? Reason => Envelope?.Reason;

    /// <summary>Creates a plain-text 400 for a path, query, header or body that cannot be parsed (HTTP API 2.2).</summary>
    public static RefusalException Malformed(string message) => new(StatusCodes.Status400BadRequest, message);
}
