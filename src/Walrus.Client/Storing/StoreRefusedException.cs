using System.Net;
using Walrus.Client.Http;

namespace Walrus.Client.Storing;

/// <summary>Thrown when the gateway does not store a blob.</summary>
/// <param name="code">The HTTP status code of the response.</param>
/// <param name="reason">The code to switch on, such as <c>INSUFFICIENT_CONFIRMATIONS</c>, if the response has one.</param>
/// <param name="status">The error category, if the response has one.</param>
/// <param name="message">The gateway's error message.</param>
internal sealed class StoreRefusedException(HttpStatusCode code, string? reason, ErrorStatus? status, string message) : Exception(message)
{
    /// <summary>The HTTP status code of the response.</summary>
    public HttpStatusCode Code { get; } = code;

    /// <summary>The code to switch on, such as <c>INSUFFICIENT_CONFIRMATIONS</c>, if the response has one.</summary>
    public string? Reason { get; } = reason;

    /// <summary>The error category, if the response has one.</summary>
    public ErrorStatus? Status { get; } = status;
}

/// <summary>Thrown when the connection is lost during an upload. The blob may or may not have been stored.</summary>
internal sealed class StoreInterruptedException(Uri? gateway, Exception cause)
    : Exception($"The connection to {gateway} broke while the blob was being stored: {cause.Message}", cause);
