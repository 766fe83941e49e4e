namespace Walrus.Network.Support.Cli.Support;

/// <summary>Counts the requests for a page of an account's objects. One for its nonce asks for a single object.</summary>
internal sealed class ListingCounter(HttpMessageHandler gateway) : DelegatingHandler(gateway)
{
    public int Count { get; private set; }

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.RequestUri!.Query.Contains("limit=1000", StringComparison.Ordinal))
            Count++;
        return base.SendAsync(request, cancellationToken);
    }
}
