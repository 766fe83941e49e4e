using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Walrus.Dashboard.SignIn;
using Walrus.Network.Tests.Dashboard.Pages;

namespace Walrus.Network.Tests.Dashboard.SignIn;

/// <summary>Tests signing in through providers that omit or reject an optional part of OpenID Connect.</summary>
[Collection(nameof(DashboardCollection))]
public sealed class OpenIdProviderTests(LiveNetwork live) : IDisposable
{
    private const string Secret = "0123456789abcdef";

    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private string _nonce = "";

    public void Dispose() => _key.Dispose();

    [Theory, Scenario]
    [InlineData("none", "groups=of-user-info", "/")]
    [InlineData("no user info", "groups=ops", "/")]
    [InlineData("refuses user info", "groups=ops", "/")]
    [InlineData("refuses user info", "groups=of-user-info", "error=NotAllowed")]
    [InlineData("refuses user info", "email=ann@example.com", "error=NotAllowed")]
    [InlineData("refuses pushed requests", "groups=ops", "/")]
    [InlineData("refuses secrets in forms", "groups=ops", "/")]
    [InlineData("none", "email=ann@example.com", "error=NotAllowed")]
    [InlineData("user info is down", "email=ann@example.com", "error=Failed")]
    [InlineData("user info of another user", "groups=of-user-info", "error=Failed")]
    public async Task Only_viewers_with_an_allowed_claim_can_sign_in(string quirk, string rule, string end)
    {
        await using WebApplication provider = await StartProviderAsync(quirk);
        await using WebApplication dashboard = await StartDashboardAsync(provider.Urls.Single(), rule.Split('='));
        using HttpClient browser = new(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false });

        Uri next = new($"{dashboard.Urls.Single()}/sign-in/openid");
        while (next.IsAbsoluteUri)
        {
            using HttpResponseMessage answer = await browser.GetAsync(next, TestContext.Current.CancellationToken);
            next = answer.Headers.Location!;
        }

        Assert.EndsWith(end, next.OriginalString, StringComparison.Ordinal);
    }

    private static WebApplicationBuilder CreateBuilder()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        return builder;
    }

    private async Task<WebApplication> StartDashboardAsync(string authority, string[] rule)
    {
        WebApplicationBuilder builder = CreateBuilder();
        SignInGate.AddTo(builder.Services, live.Network.Services(0), new OpenIdSignIn
        {
            Authority = new Uri(authority),
            ClientId = "walrus",
            ClientSecret = Secret,
            Scopes = [],
            Allowed = [(rule[0], rule[1])],
        });
        WebApplication app = builder.Build();
        app.Services.GetRequiredService<SignInGate>().Use(app);
        await app.StartAsync();
        return app;
    }

    private async Task<WebApplication> StartProviderAsync(string quirk)
    {
        WebApplication app = CreateBuilder().Build();
        JsonWebKey key = JsonWebKeyConverter.ConvertFromECDsaSecurityKey(new ECDsaSecurityKey(_key));
        app.MapGet("/.well-known/openid-configuration", () => Describe(app.Urls.Single(), quirk));
        app.MapGet("/keys", () => new { keys = new[] { new { key.Kty, key.Crv, key.X, key.Y } } });
        app.MapPost("/push", () => Results.BadRequest(new { error = "unauthorized_client" }));
        app.MapGet("/authorize", (HttpRequest request) =>
        {
            _nonce = $"{request.Query["nonce"]}";
            return Results.Redirect($"{request.Query["redirect_uri"]}?code=7&state={request.Query["state"]}");
        });
        app.MapPost("/token", async (HttpRequest request) => await IsClientAsync(request, quirk)
            ? Results.Json(new { access_token = "access", token_type = "Bearer", id_token = CreateIdToken(app.Urls.Single()) })
            : Results.Json(new { error = "invalid_client" }, statusCode: 401));
        string user = quirk == "user info of another user" ? "bob" : "ann";
        app.MapGet("/user", () => quirk switch
        {
            "refuses user info" => Results.StatusCode(401),
            "user info is down" => Results.StatusCode(503),
            _ => Results.Json(new { sub = user, groups = "of-user-info", email_verified = false }),
        });
        await app.StartAsync();
        return app;
    }

    private static Dictionary<string, string> Describe(string url, string quirk)
    {
        Dictionary<string, string> configuration = new()
        {
            ["issuer"] = url,
            ["jwks_uri"] = $"{url}/keys",
            ["authorization_endpoint"] = $"{url}/authorize",
            ["token_endpoint"] = $"{url}/token",
        };
        if (quirk != "no user info")
            configuration["userinfo_endpoint"] = $"{url}/user";
        if (quirk == "refuses pushed requests")
            configuration["pushed_authorization_request_endpoint"] = $"{url}/push";
        return configuration;
    }

    private static async Task<bool> IsClientAsync(HttpRequest request, string quirk)
    {
        IFormCollection form = await request.ReadFormAsync();
        string basic = $"Basic {Convert.ToBase64String(System.Text.Encoding.ASCII.GetBytes($"walrus:{Secret}"))}";
        return form["code"] == "7" && (quirk == "refuses secrets in forms"
            ? request.Headers.Authorization == basic && !form.ContainsKey("client_secret")
            : form["client_secret"] == Secret);
    }

    private string CreateIdToken(string issuer) => new JsonWebTokenHandler().CreateToken(new SecurityTokenDescriptor
    {
        Issuer = issuer,
        Audience = "walrus",
        Claims = new Dictionary<string, object> { ["sub"] = "ann", ["nonce"] = _nonce, ["groups"] = "ops", ["email"] = "ann@example.com" },
        SigningCredentials = new(new ECDsaSecurityKey(_key) { CryptoProviderFactory = new() { CacheSignatureProviders = false } }, "ES256"),
    });
}
