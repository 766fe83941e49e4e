using System.Collections.Concurrent;
using System.Net;
using Azure.Core;
using Azure.Core.Pipeline;

namespace Walrus.Support.Servers;

internal enum AzureFault
{
    None,
    Throttled,
    LostRequest,
    LostResponse,
    NotFound,
}

internal sealed record AzureRequest(HttpMethod Method, string Path)
{
    /// <summary>Whether the request is billed as a write. This includes listings, which cost the same.</summary>
    public bool IsWrite => Method == HttpMethod.Put || Path.Contains("comp=list", StringComparison.Ordinal);

    public bool Names(string part) => Path.Contains(part, StringComparison.Ordinal);
}

/// <summary>An HTTP handler between the Azure client and Azurite that records every request attempt and can inject faults.</summary>
internal sealed class AzureTraffic() : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
{
    private readonly ConcurrentQueue<AzureRequest> _requests = new();

    public Func<AzureRequest, AzureFault> Fault { get; set; } = static _ => AzureFault.None;

    /// <summary>A callback that is awaited before each request is sent.</summary>
    public Func<AzureRequest, Task> Before { get; set; } = static _ => Task.CompletedTask;

    public void Attach(ClientOptions options) => options.Transport = new HttpClientTransport(this);

    public async Task<AzureRequest[]> RecordAsync(Func<Task> work)
    {
        _requests.Clear();
        await work();
        return [.. _requests];
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        AzureRequest seen = new(request.Method, Uri.UnescapeDataString(request.RequestUri!.PathAndQuery));
        _requests.Enqueue(seen);
        await Before(seen);
        AzureFault fault = Fault(seen);
        if (fault == AzureFault.Throttled)
            return new HttpResponseMessage(HttpStatusCode.ServiceUnavailable) { Headers = { { "x-ms-error-code", "ServerBusy" } } };
        if (fault == AzureFault.NotFound)
            return new HttpResponseMessage(HttpStatusCode.NotFound) { Headers = { { "x-ms-error-code", "BlobNotFound" } } };
        if (fault == AzureFault.LostRequest)
            throw new HttpRequestException("The request was lost.");

        // Ignore cancellation, because a cancelled request could still take effect later in the test.
        HttpResponseMessage response = await base.SendAsync(request, CancellationToken.None);
        if (fault == AzureFault.None)
            return response;
        response.Dispose();
        throw new HttpRequestException("The response was lost.");
    }
}
