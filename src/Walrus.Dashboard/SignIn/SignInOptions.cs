using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;

namespace Walrus.Dashboard.SignIn;

/// <summary>How viewers sign in. These are classes and not records, so that no secret is ever printed.</summary>
internal abstract class SignInOptions
{
    /// <summary>Sessions are sealed with a key that derives from the secret, so it must withstand guessing.</summary>
    public const int MinSecretLength = 16;

    /// <summary>The value of <c>--dashboard-url</c>.</summary>
    public Uri? PublicUrl { get; init; }

    /// <summary>Dashboards share sessions when this is equal. Changing it signs all viewers out.</summary>
    public abstract string KeyMaterial { get; }
}

/// <summary>Viewers sign in with a token.</summary>
/// <param name="given">The operator's token; null makes one that lasts as long as the process.</param>
internal sealed class TokenSignIn(string? given) : SignInOptions
{
    public string Token { get; } = given ?? RandomNumberGenerator.GetHexString(32, lowercase: true);

    public bool IsTemporary => given is null;

    public override string KeyMaterial => Token;

    public bool Accepts(string attempt) => CryptographicOperations.FixedTimeEquals(Hash(attempt), Hash(Token));

    private static byte[] Hash(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));
}

/// <summary>Viewers sign in at an OpenID Connect provider, and need one of the allowed claims.</summary>
internal sealed class OpenIdSignIn : SignInOptions
{
    public required Uri Authority { get; init; }

    public required string ClientId { get; init; }

    public required string ClientSecret { get; init; }

    public required IReadOnlyList<string> Scopes { get; init; }

    /// <summary>The value <c>*</c> matches any value of its claim.</summary>
    public required IReadOnlyList<(string Claim, string Value)> Allowed { get; init; }

    public override string KeyMaterial => string.Join('\n', Authority, ClientId, ClientSecret, string.Join(',', Allowed));

    public bool Admits(ClaimsPrincipal user) =>
        Allowed.Any(rule => user.Claims.Any(claim => claim.Type == rule.Claim && Matches(user, claim, rule.Value)));

    // Some providers let users type any address into their profile.
    private static bool Matches(ClaimsPrincipal user, Claim claim, string value) => claim.Type == "email"
        ? !user.FindAll("email_verified").Any(static verified => verified.Value.Equals("false", StringComparison.OrdinalIgnoreCase))
            && (value == "*" || claim.Value.Equals(value, StringComparison.OrdinalIgnoreCase))
        : value == "*" || claim.Value == value;
}
