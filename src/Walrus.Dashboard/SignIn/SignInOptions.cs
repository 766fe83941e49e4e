using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;

namespace Walrus.Dashboard.SignIn;

/// <summary>The options for signing in. These are classes rather than records, so that secrets are never printed.</summary>
internal abstract class SignInOptions
{
    /// <summary>The minimum length of a secret. The session key is derived from it, so it must be hard to guess.</summary>
    public const int MinSecretLength = 16;

    /// <summary>The value of <c>--dashboard-url</c>.</summary>
    public Uri? PublicUrl { get; init; }

    /// <summary>
    /// The input for the session key. Dashboards with the same value share sessions, and changing it signs out all viewers.
    /// </summary>
    public abstract string KeyMaterial { get; }
}

/// <summary>The options for signing in with a token.</summary>
/// <param name="given">The operator's token, or null to generate one that is valid until the process exits.</param>
internal sealed class TokenSignIn(string? given) : SignInOptions
{
    public string Token { get; } = given ?? RandomNumberGenerator.GetHexString(32, lowercase: true);

    public bool IsTemporary => given is null;

    public override string KeyMaterial => Token;

    public bool Accepts(string attempt) => CryptographicOperations.FixedTimeEquals(Hash(attempt), Hash(Token));

    private static byte[] Hash(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));
}

/// <summary>The options for signing in through an OpenID Connect provider. A viewer needs one of the allowed claims.</summary>
internal sealed class OpenIdSignIn : SignInOptions
{
    public required Uri Authority { get; init; }

    public required string ClientId { get; init; }

    public required string ClientSecret { get; init; }

    public required IReadOnlyList<string> Scopes { get; init; }

    /// <summary>The allowed claims. The value <c>*</c> matches any value of its claim.</summary>
    public required IReadOnlyList<(string Claim, string Value)> Allowed { get; init; }

    public override string KeyMaterial => string.Join('\n', Authority, ClientId, ClientSecret, string.Join(',', Allowed));

    public bool Admits(ClaimsPrincipal user) =>
        Allowed.Any(rule => user.Claims.Any(claim => claim.Type == rule.Claim && Matches(user, claim, rule.Value)));

    // Reject unverified emails, because some providers let users enter any address in their profile.
    private static bool Matches(ClaimsPrincipal user, Claim claim, string value) => claim.Type == "email"
        ? !user.FindAll("email_verified").Any(static verified => verified.Value.Equals("false", StringComparison.OrdinalIgnoreCase))
            && (value == "*" || claim.Value.Equals(value, StringComparison.OrdinalIgnoreCase))
        : value == "*" || claim.Value == value;
}
