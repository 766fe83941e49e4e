namespace Walrus.Network.Support.Gateway.Documents;

/// <summary>Validates every response against the OpenAPI document, in addition to the test's own assertions.</summary>
internal sealed class ContractHandler(HttpMessageHandler inner, ApiContract contract) : DelegatingHandler(inner)
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        HttpResponseMessage answer = await base.SendAsync(request, cancellationToken);
        await contract.RequireAsync(answer);
        return answer;
    }
}
