using System.Net;
using System.Net.Http.Headers;
using System.Security.Claims;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OAuth.Claims;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Primitives;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;

namespace Walrus.Dashboard.SignIn;

/// <summary>
/// Retries a request with the client secret in a header if the provider rejects it in the form body. Each client is registered for one of
/// the two methods, and the provider's configuration does not say which.
/// </summary>
internal sealed class BasicAuthenticationFallback(OpenIdSignIn options) : DelegatingHandler
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        HttpResponseMessage answer = await base.SendAsync(request, cancellationToken);
        if (request.Content is not FormUrlEncodedContent form || !await RefusesClientAsync(answer, cancellationToken))
            return answer;

        answer.Dispose();
        Dictionary<string, StringValues> fields = QueryHelpers.ParseQuery(await form.ReadAsStringAsync(cancellationToken));
        fields.Remove(OpenIdConnectParameterNames.ClientSecret);
        request.Content = new FormUrlEncodedContent(fields.ToDictionary(static field => field.Key, static field => $"{field.Value}"));
        string credentials = $"{Uri.EscapeDataString(options.ClientId)}:{Uri.EscapeDataString(options.ClientSecret)}";
        request.Headers.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(credentials)));
        return await base.SendAsync(request, cancellationToken);
    }

    private static async Task<bool> RefusesClientAsync(HttpResponseMessage answer, CancellationToken cancellationToken) =>
        answer.StatusCode == HttpStatusCode.Unauthorized
        || (answer.StatusCode == HttpStatusCode.BadRequest
            && (await answer.Content.ReadAsStringAsync(cancellationToken)).Contains("invalid_client", StringComparison.Ordinal));
}

/// <summary>
/// Fetches claims from the provider's user info endpoint. ASP.NET Core's handler would fail the sign-in if the provider withholds the user
/// info.
/// </summary>
internal static class UserInfo
{
    /// <summary>Adds the claims, unless the provider has no user info for this client.</summary>
    /// <exception cref="HttpRequestException">
    /// The request failed. The failure cannot be ignored, because the user info might mark the email as unverified.
    /// </exception>
    public static async Task AddClaimsAsync(
        OpenIdConnectOptions handler, ClaimsIdentity user, string accessToken, CancellationToken cancellationToken)
    {
        OpenIdConnectConfiguration provider = await handler.ConfigurationManager!.GetConfigurationAsync(cancellationToken);
        if (string.IsNullOrEmpty(provider.UserInfoEndpoint))
            return;

        using HttpRequestMessage request = new(HttpMethod.Get, provider.UserInfoEndpoint);
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", accessToken);
        using HttpResponseMessage answer = await handler.Backchannel.SendAsync(request, cancellationToken);
        if ((int)answer.StatusCode is 400 or 401 or 403 or 404 or 405 or 501)
        {
            // Without the user info, treat the email as unverified unless an existing claim says otherwise.
            if (user.FindFirst("email_verified") is null)
                user.AddClaim(new Claim("email_verified", "false"));
            return;
        }

        using JsonDocument claims = await ReadAsync(answer.EnsureSuccessStatusCode().Content, cancellationToken);
        if (claims.RootElement.GetString("sub") != user.FindFirst("sub")?.Value)
            throw new OpenIdConnectProtocolException("The provider's user info is about another user than its ID token.");
        foreach (ClaimAction action in handler.ClaimActions)
            action.Run(claims.RootElement, user, provider.Issuer);
    }

    private static async Task<JsonDocument> ReadAsync(HttpContent content, CancellationToken cancellationToken)
    {
        string text = await content.ReadAsStringAsync(cancellationToken);
        bool isToken = content.Headers.ContentType?.MediaType == "application/jwt";
        return JsonDocument.Parse(isToken ? Base64UrlEncoder.Decode(new JsonWebToken(text).EncodedPayload) : text);
    }
}
