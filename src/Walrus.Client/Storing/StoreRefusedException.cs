using System.Net;
using Walrus.Client.Http;

namespace Walrus.Client.Storing;

/// <summary>The gateway did not store a blob.</summary>
/// <param name="code">HTTP status of its answer.</param>
/// <param name="reason">The code to switch on, such as <c>INSUFFICIENT_CONFIRMATIONS</c>, if the answer says it.</param>
/// <param name="status">Class of the error, if the answer says it.</param>
/// <param name="message">What the gateway says.</param>
public sealed class StoreRefusedException(HttpStatusCode code, string? reason, ErrorStatus? status, string message) : Exception(message)
{
    /// <summary>HTTP status of the answer.</summary>
    public HttpStatusCode Code { get; } = code;

    /// <summary>The code to switch on, such as <c>INSUFFICIENT_CONFIRMATIONS</c>, if the answer says it.</summary>
    public string? Reason { get; } = reason;

    /// <summary>Class of the error, if the answer says it.</summary>
    public ErrorStatus? Status { get; } = status;
}

/// <summary>The connection broke while a blob was stored: it may be stored or not.</summary>
/// <param name="gateway">Where to.</param>
/// <param name="cause">What the connection ended with.</param>
public sealed class StoreInterruptedException(Uri? gateway, Exception cause)
    : Exception($"The connection to {gateway} broke while the blob was being stored: {cause.Message}", cause);
