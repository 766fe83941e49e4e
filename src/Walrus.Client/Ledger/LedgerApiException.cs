using System.Net;
using Walrus.Client.Http;

namespace Walrus.Client.Ledger;

/// <summary>The ledger API refused a request, could not be reached, or answered what it must not.</summary>
public sealed class LedgerApiException : Exception
{
    /// <summary>
    /// The <see cref="Reason"/> when another kind of server answered. The <see cref="Code"/> is then 421, whatever it sent.
    /// </summary>
    public const string NotAGateway = "NOT_A_GATEWAY";

    internal LedgerApiException(Uri? server, string sign)
        : base($"{server?.GetComponents(UriComponents.SchemeAndServer, UriFormat.UriEscaped)} is not a Walrus gateway: {sign}. "
            + "The dashboard, S3 and the storage nodes have ports of their own; a gateway's default port is 31415.") =>
        (Code, Reason) = (HttpStatusCode.MisdirectedRequest, NotAGateway);

    internal LedgerApiException(HttpStatusCode code, ErrorEnvelope? envelope)
        : base(envelope?.Message ?? $"The ledger API returned {(int)code}.") =>
            (Code, Reason, Status) = (code, envelope?.Reason, envelope?.Status);

    internal LedgerApiException(string message, Exception? inner = null) : base(message, inner) { }

    /// <summary>HTTP status; null when there was no answer, or a nonsensical one.</summary>
    public HttpStatusCode? Code { get; }

    /// <summary>Class of the error, when the answer carried the envelope.</summary>
    public ErrorStatus? Status { get; }

    /// <summary>
    /// The code to switch on, such as <c>EWrongNonce</c> or <c>OBJECT_NOT_FOUND</c>, when the answer carried the envelope.
    /// </summary>
    public string? Reason { get; }
}
