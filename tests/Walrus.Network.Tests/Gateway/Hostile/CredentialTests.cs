using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Gateway.Administration;
using Walrus.Gateway.Authentication;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Authentication;
using Walrus.Network.Support.Gateway.Publishing;
using Walrus.Storage.Spooling;

namespace Walrus.Network.Tests.Gateway.Hostile;

/// <summary>Sends every kind of invalid credential to every protected route, and checks that it is rejected and changes nothing.</summary>
[Collection(GatewayCollection.Name)]
public sealed class CredentialTests(GatewayFixture fixture)
{
    private const string Secret = "the publisher's secret";
    private const string Claims = """{"jti":"1","exp":4000000000}""";

    private static readonly (HttpMethod Method, string Path)[] Routes =
    [
        (HttpMethod.Put, "/v1/blobs"),
        (HttpMethod.Put, "/v1/blobs?batch=true"),
        (HttpMethod.Put, "/v1/blobs?epochs=5&permanent=true&force=true"),
        (HttpMethod.Put, "/v1/quilts"),
        (HttpMethod.Get, "/admin/v1/nodes"),
        (HttpMethod.Post, "/admin/v1/nodes/0/drain"),
        (HttpMethod.Post, "/admin/v1/nodes/0/scrub"),
        (HttpMethod.Post, "/admin/v1/gateway/drain"),
    ];

    private static readonly string?[] Credentials =
    [
        null,
        "",
        "Bearer",
        "Basic YWRtaW46YWRtaW4=",
        "Bearer null",
        "Bearer ..",
        $"Bearer {Secret}",
        $"Bearer {Sign(Claims, Secret, "none")}",
        $"Bearer {Sign(Claims, Secret, "HS512")}",
        $"Bearer {Sign(Claims, "another secret")}",
        $"Bearer {Sign("""{"jti":"1","exp":1}""", Secret)}",
        $"Bearer {Sign("""{"jti":"1"}""", Secret)}",
        $"Bearer {Sign("""{"exp":4000000000}""", Secret)}",
        $"Bearer {Sign("""{"jti":"1","exp":4000000000,"aud":"others"}""", Secret)}",
        $"Bearer {Sign(Claims, Secret)[..^4]}",
    ];

    [Theory, Scenario]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Invalid_credentials_are_rejected_on_every_protected_route(bool isResumable)
    {
        Assert.True(AdminToken.TryCreate("the-operator's-token", out AdminToken? admin));
        await using SocketGateway gateway = await SocketGateway.StartAsync(
            fixture.Network,
            static settings => settings with { Tokens = new TokenOptions { Key = TokenKey.Parse(TokenAlgorithm.HS256, Secret) } },
            parts: parts => parts with { AdminToken = admin });
        SpoolSpace space = fixture.Network.Services(0).GetRequiredService<SpoolSpace>();
        TestPublisher publisher = new(fixture.Network);
        (ulong Balance, long Memory, long Disk) before = (publisher.Balance, space.MemoryInUse, space.DiskInUse);
        foreach ((HttpMethod method, string path) in Routes)
        {
            foreach (string? credential in Credentials)
            {
                using HttpRequestMessage request =
                    new(method, path) { Content = path == "/v1/quilts" ? StoredQuilt.Form([("a", [1])]) : new ByteArrayContent([1, 2, 3]) };
                if (credential is not null)
                    request.Headers.TryAddWithoutValidation("Authorization", credential);
                if (isResumable)
                    request.Headers.Add("Upload-Complete", "?0");
                using HttpResponseMessage answer = await gateway.Http.SendAsync(request, TestContext.Current.CancellationToken);
                // An expired token returns 504, deadline exceeded (HTTP API 6).
                Assert.True((int)answer.StatusCode is >= 400 and < 500 or 504, $"{method} {path} with '{credential}': {answer.StatusCode}");
            }
        }

        Assert.Equal(before, (publisher.Balance, space.MemoryInUse, space.DiskInUse));
    }

    private static string Sign(string claims, string secret, string algorithm = "HS256") =>
        TestToken.Create(claims, bytes => HMACSHA256.HashData(System.Text.Encoding.UTF8.GetBytes(secret), bytes), algorithm);
}
