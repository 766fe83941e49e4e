namespace Walrus.Network.Tests.Cli.Network;

/// <summary>Modifies or drops a gateway's responses after the gateway has processed the request.</summary>
internal sealed class Meddler(HttpMessageHandler gateway, Func<HttpRequestMessage, byte[], byte[]> change) : DelegatingHandler(gateway)
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        HttpResponseMessage answer = await base.SendAsync(request, cancellationToken);
        HttpContent original = answer.Content;
        answer.Content = new ByteArrayContent(change(request, await original.ReadAsByteArrayAsync(cancellationToken)));
        foreach ((string name, IEnumerable<string> values) in original.Headers)
            answer.Content.Headers.TryAddWithoutValidation(name, values);
        return answer;
    }
}
