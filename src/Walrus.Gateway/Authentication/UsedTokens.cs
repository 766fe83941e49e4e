using Walrus.Client.Http;
using Walrus.Gateway.Http;

namespace Walrus.Gateway.Authentication;

/// <summary>Names of tokens that were used, until they expire: each is good for one store.</summary>
internal sealed class UsedTokens
{
    private const int Most = 10_000;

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
            if (_expiries.Count >= Most)
                Forget(now);
            if (_expiries.Count >= Most)
                throw Refusals.Token("TOO_MANY_TOKENS", "too many tokens were used that have not expired; please try again later", ErrorStatus.Unavailable);
            if (!_expiries.TryAdd(id, lastSecond))
                throw Refusals.Token("TOKEN_ALREADY_USED", "the token was used before", ErrorStatus.ResourceExhausted);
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
