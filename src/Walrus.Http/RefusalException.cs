using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Client.Text;

namespace Walrus.Http;

/// <summary>
/// Ends a request with an error answer (HTTP API 2). Throw it where the reason is known; the guard around the route sends it.
/// </summary>
internal sealed class RefusalException : Exception
{
    /// <summary>A refusal that is sent as the JSON envelope.</summary>
    public RefusalException(ErrorStatus status, string reason, string message, string domain = ErrorDomains.Daemon)
        : this(new ErrorEnvelope(status, reason, domain, message))
    {
    }

    /// <summary>A refusal that is sent as this envelope.</summary>
    public RefusalException(ErrorEnvelope envelope, Exception? cause = null) : base(envelope.Message, cause) =>
        (StatusCode, Envelope) = (envelope.HttpCode, envelope);

    /// <summary>A refusal that is sent as plain text. The message may quote the request, so control characters are escaped.</summary>
    public RefusalException(int statusCode, string message) : base(message.Visible()) => StatusCode = statusCode;

    /// <summary>The HTTP status of the answer.</summary>
    public int StatusCode { get; }

    /// <summary>The body of the answer; null for plain text.</summary>
    public ErrorEnvelope? Envelope { get; }

    /// <summary>The code that clients switch on; null for plain text.</summary>
    public string? Reason => Envelope?.Reason;

    /// <summary>A path, query, header or body that does not parse: 400 in plain text (HTTP API 2.2).</summary>
    public static RefusalException Malformed(string message) => new(StatusCodes.Status400BadRequest, message);
}
