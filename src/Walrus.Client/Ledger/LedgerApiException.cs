using System.Net;
using Walrus.Client.Http;

namespace Walrus.Client.Ledger;

/// <summary>Thrown when the ledger API rejects a request, cannot be reached, or sends an invalid response.</summary>
internal sealed class LedgerApiException : Exception
{
    /// <summary>
    /// The <see cref="Reason"/> if the server is not a gateway. The <see cref="Code"/> is then 421, regardless of the actual status.
    /// </summary>
    public const string NotAGateway = "NOT_A_GATEWAY";

    /// <summary>The <see cref="Reason"/> if a transaction was sent, and may or may not have taken effect.</summary>
    internal const string OutcomeUnknown = "OUTCOME_UNKNOWN";

    internal LedgerApiException(Uri? server, string sign)
        : base($"{server?.GetComponents(UriComponents.SchemeAndServer, UriFormat.UriEscaped)} is not a Walrus gateway: {sign}. "
            + "The dashboard, S3 and the storage nodes have ports of their own; a gateway's default port is 31415.") =>
        (Code, Reason) = (HttpStatusCode.MisdirectedRequest, NotAGateway);

    internal LedgerApiException(HttpStatusCode code, ErrorEnvelope? envelope)
        : base(envelope?.Message ?? $"The ledger API returned {(int)code}.") =>
            (Code, Reason, Status) = (code, envelope?.Reason, envelope?.Status);

    internal LedgerApiException(string message, Exception? inner = null) : base(message, inner) { }

    /// <summary>The HTTP status code, or null if there was no valid response.</summary>
    public HttpStatusCode? Code { get; }

    /// <summary>The error category, if the response had an error envelope.</summary>
    public ErrorStatus? Status { get; }

    /// <summary>
    /// The code to switch on, such as <c>EWrongNonce</c> or <c>OBJECT_NOT_FOUND</c>, if the response had an error envelope.
    /// </summary>
    public string? Reason { get; internal init; }
}
