using System.Net.Http.Headers;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Gateway.Http;

namespace Walrus.Gateway.Authentication;

/// <summary>Lets in who brings a token that allows the store (HTTP API 6).</summary>
internal sealed class TokenGate(TokenOptions options, TimeProvider time)
{
    private const ulong LeewaySeconds = 60;

    private readonly UsedTokens _used = new();

    /// <summary>Checks the token of a request and takes it. Disposing what is returned gives the token back, unless it was spent.</summary>
    /// <exception cref="RefusalException">There is no token; or the token is refused.</exception>
    public AdmittedToken Admit(HttpRequest request)
    {
        if (!AuthenticationHeaderValue.TryParse(request.Headers.Authorization, out AuthenticationHeaderValue? header)
            || !string.Equals(header.Scheme, "Bearer", StringComparison.OrdinalIgnoreCase) || string.IsNullOrEmpty(header.Parameter))
            throw RefusalException.Malformed("this publisher stores only for those who send a token: Authorization: Bearer <JWT>");
        UploadToken token = UploadToken.Parse(header.Parameter, options.Key);
        ulong now = (ulong)time.GetUtcNow().ToUnixTimeSeconds();
        CheckTimes(token, now);
        _used.Take(token.Id, token.Expiry + LeewaySeconds, now);
        return new AdmittedToken(token, options.VerifiesUpload, _used);
    }

    private void CheckTimes(UploadToken token, ulong now)
    {
        if (token.Expiry > long.MaxValue || token.IssuedAt > token.Expiry)
            throw Refusals.Token("INVALID_TIMESTAMP", "the token's exp and iat make no sense");
        if (token.Expiry + LeewaySeconds < now)
            throw Refusals.Token("EXPIRED_SIGNATURE", "the token has expired", ErrorStatus.DeadlineExceeded);
        if (options.ExpiringSeconds > 0 && token.Expiry - token.IssuedAt != options.ExpiringSeconds)
            throw Refusals.Token("INVALID_EXPIRATION", $"the token must expire {options.ExpiringSeconds} seconds after its iat");
    }
}
