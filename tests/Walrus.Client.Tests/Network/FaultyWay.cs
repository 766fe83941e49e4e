using System.Collections.Concurrent;
using System.Net;
using Walrus.Client.Http;
using Walrus.Client.Reading;

namespace Walrus.Client.Tests.Network;

/// <summary>An HTTP handler that injects faults into the requests to one node.</summary>
internal sealed class FaultyWay(HttpMessageHandler inner, TimeProvider time) : DelegatingHandler(inner)
{
    private int _hanging;
    private int _requests;

    public volatile NodeFault Fault;

    /// <summary>The number of requests that are currently hanging.</summary>
    public int Hanging => _hanging;

    /// <summary>Lets hanging requests through to the node.</summary>
    public TaskCompletionSource Release { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The paths of all requests for slivers, single or bundled.</summary>
    public ConcurrentQueue<string> SliverRequests { get; } = new();

    /// <summary>The delay added to every request, measured by the network's fake clock.</summary>
    public TimeSpan Latency { get; set; }

    public int Requests => _requests;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _requests);
        string path = request.RequestUri!.AbsolutePath;
        bool isBundle = path.EndsWith("/bundle", StringComparison.Ordinal) || path.EndsWith("/symbols", StringComparison.Ordinal);
        if (path.Contains("/slivers/", StringComparison.Ordinal))
            SliverRequests.Enqueue(path);
        if (Latency > TimeSpan.Zero)
            await Task.Delay(Latency, time, cancellationToken);
        switch (Fault)
        {
            case NodeFault.NoBundles when isBundle:
                return new HttpResponseMessage(HttpStatusCode.NotFound);
            case NodeFault.Refuse:
                throw new HttpRequestException(HttpRequestError.ConnectionError, "connection refused");
            case NodeFault.Hang:
                await HangAsync(cancellationToken);
                break;
            case NodeFault.Busy:
                return new HttpResponseMessage(HttpStatusCode.TooManyRequests);
            case NodeFault.Paused:
                ErrorEnvelope held = new(ErrorStatus.Unavailable, "UNAVAILABLE", ErrorDomains.Storage, HeldRead.Message);
                return new HttpResponseMessage(HttpStatusCode.ServiceUnavailable) { Content = new ByteArrayContent(held.ToJsonUtf8()) };
            case NodeFault.Fail:
                return new HttpResponseMessage(HttpStatusCode.InternalServerError);
            case NodeFault.ResetBundles when isBundle:
            case NodeFault.BreakUploads when request.Method == HttpMethod.Put:
                throw new HttpRequestException(HttpRequestError.ResponseEnded, "connection reset");
            case NodeFault.Swap:
                request.RequestUri = new Uri(SwapPath(request.RequestUri!.AbsoluteUri));
                break;
        }

        HttpResponseMessage response = await base.SendAsync(request, cancellationToken);
        if (Fault == NodeFault.LieInSymbols && path.EndsWith("/symbols", StringComparison.Ordinal))
            response.Content = new ByteArrayContent(Flip(await response.Content.ReadAsByteArrayAsync(cancellationToken)));
        return response.IsSuccessStatusCode && (request.Method == HttpMethod.Get || isBundle)
            ? await DamageAsync(response, cancellationToken)
            : response;
    }

    private async Task HangAsync(CancellationToken cancellation)
    {
        Interlocked.Increment(ref _hanging);
        try
        {
            await Release.Task.WaitAsync(cancellation);
        }
        catch (OperationCanceledException)
        {
            // Simulate the worst case: the connection fails just as the caller cancels, and HttpClient propagates that failure.
            throw new IOException("connection reset");
        }
        finally
        {
            Interlocked.Decrement(ref _hanging);
        }
    }

    /// <summary>Rewrites a request so that it fetches the other sliver of the pair.</summary>
    private static string SwapPath(string path) =>
        path.EndsWith("/primary", StringComparison.Ordinal) ? path[..^"primary".Length] + "secondary"
        : path.EndsWith("/secondary", StringComparison.Ordinal) ? path[..^"secondary".Length] + "primary"
        : path.Contains("type=primary", StringComparison.Ordinal) ? path.Replace("type=primary", "type=secondary", StringComparison.Ordinal)
        : path.Replace("type=secondary", "type=primary", StringComparison.Ordinal);

    private async Task<HttpResponseMessage> DamageAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        if (Fault is not (NodeFault.Lie or NodeFault.Truncate or NodeFault.Endless))
            return response;
        byte[] body = await response.Content.ReadAsByteArrayAsync(cancellation);
        response.Content = Fault switch
        {
            NodeFault.Lie => new ByteArrayContent(Flip(body)),
            NodeFault.Truncate =>
                new StreamContent(new MemoryStream(body, 0, body.Length / 2)) { Headers = { ContentLength = body.Length } },
            _ => new StreamContent(new EndlessStream()),
        };
        return response;
    }

    private static byte[] Flip(byte[] body)
    {
        body[body.Length / 3] ^= 0x10;
        return body;
    }
}
