using System.Net.Http.Headers;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Gateway.Http;
using Walrus.Gateway.Publishing;

namespace Walrus.Gateway.Authentication;

/// <summary>Admits requests whose token allows the store (HTTP API 6).</summary>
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
            throw RefusalException.Malformed("this publisher requires a token: Authorization: Bearer <JWT>");
        UploadToken token = UploadToken.Parse(header.Parameter, options.Key);
        ulong now = (ulong)time.GetUtcNow().ToUnixTimeSeconds();
        CheckTimes(token, now);
        _used.Take(token.Id, token.Expiry + LeewaySeconds, now);
        return new AdmittedToken(token, options.VerifiesUpload, _used);
    }

    private void CheckTimes(UploadToken token, ulong now)
    {
        if (token.Expiry > long.MaxValue || token.IssuedAt > token.Expiry)
            throw Refusals.Token("INVALID_TIMESTAMP", "the token's exp and iat are invalid");
        if (token.Expiry + LeewaySeconds < now)
            throw Refusals.Token("EXPIRED_SIGNATURE", "the token has expired", ErrorStatus.DeadlineExceeded);
        if (options.ExpiringSeconds > 0 && token.Expiry - token.IssuedAt != options.ExpiringSeconds)
            throw Refusals.Token("INVALID_EXPIRATION", $"the token must expire {options.ExpiringSeconds} seconds after its iat");
    }
}

/// <summary>A token that is in use for one store. Disposing gives it back, unless the store was allowed and the token is spent.</summary>
internal sealed class AdmittedToken(UploadToken token, bool verifiesUpload, UsedTokens used) : IDisposable
{
    private bool _isSpent;

    /// <summary>Requires that the token allows what was asked for, before the body is sent.</summary>
    /// <exception cref="RefusalException">It does not.</exception>
    public void RequireRequest(StoreRequest request)
    {
        if (!verifiesUpload)
            return;
        if ((token.Epochs ?? request.Epochs) != request.Epochs || request.Epochs > (token.MaxEpochs ?? request.Epochs))
            throw Refusals.Token("INVALID_EPOCHS", $"the token does not allow {request.Epochs} epochs");
        if (token.Receiver is { } receiver && request.Receiver != receiver)
            throw Refusals.Token("INVALID_SEND_OBJECT_TO", $"the token is for stores with send_object_to={receiver}");
    }

    /// <summary>Requires that the token allows so many bytes, if their number is announced and compared.</summary>
    /// <exception cref="RefusalException">It does not.</exception>
    public void RequireAnnounced(long? bytes)
    {
        if (verifiesUpload && bytes is { } announced)
            RequireSize(announced);
    }

    /// <summary>Spends the token on a store of so many bytes.</summary>
    /// <exception cref="RefusalException">It does not allow them.</exception>
    public void Spend(long bytes)
    {
        RequireSize(bytes);
        _isSpent = true;
    }

    public void Dispose()
    {
        if (!_isSpent)
            used.GiveBack(token.Id);
    }

    private void RequireSize(long bytes)
    {
        if ((token.Size ?? (ulong)bytes) != (ulong)bytes || (ulong)bytes > (token.MaxSize ?? (ulong)bytes))
            throw Refusals.Token("INVALID_SIZE", $"the token does not allow {bytes} bytes");
    }
}

/// <summary>Names of tokens that were used, until they expire: each is good for one store.</summary>
internal sealed class UsedTokens
{
    private const int MaxTokens = 10_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, ulong> _expiries = new(StringComparer.Ordinal);

    /// <summary>Takes a token for one store.</summary>
    /// <param name="id">Its name.</param>
    /// <param name="lastSecond">The last second in which it is accepted.</param>
    /// <param name="now">The present second.</param>
    /// <exception cref="RefusalException">It was used, or too many are remembered.</exception>
    public void Take(string id, ulong lastSecond, ulong now)
    {
        lock (_lock)
        {
            if (_expiries.Count >= MaxTokens)
                Forget(now);
            if (_expiries.Count >= MaxTokens)
                throw Refusals.Token(
                    "TOO_MANY_TOKENS", "too many unexpired tokens have been used; please try again later", ErrorStatus.Unavailable);
            if (!_expiries.TryAdd(id, lastSecond))
                throw Refusals.Token("TOKEN_ALREADY_USED", "the token has already been used", ErrorStatus.ResourceExhausted);
        }
    }

    /// <summary>The store was refused: the token can be used again.</summary>
    public void GiveBack(string id)
    {
        lock (_lock)
            _expiries.Remove(id);
    }

    private void Forget(ulong now)
    {
        foreach ((string id, ulong lastSecond) in _expiries)
        {
            if (lastSecond < now)
                _expiries.Remove(id);
        }
    }
}
