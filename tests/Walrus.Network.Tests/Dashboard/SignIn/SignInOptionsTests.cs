using System.Security.Claims;
using System.Security.Cryptography;
using Microsoft.AspNetCore.DataProtection;
using Walrus.Dashboard.SignIn;

namespace Walrus.Network.Tests.Dashboard.SignIn;

public sealed class SignInOptionsTests
{
    [Theory]
    [InlineData("groups=ops", "groups=dev groups=ops", true)]
    [InlineData("groups=ops", "groups=Ops roles=ops", false)]
    [InlineData("sub=*", "sub=7", true)]
    [InlineData("groups=*", "sub=7", false)]
    [InlineData("email=ann@example.com", "email=Ann@example.com email_verified=True", true)]
    [InlineData("email=ann@example.com", "email=ann@example.com email_verified=False", false)]
    public void A_viewer_needs_an_allowed_claim(string rule, string claims, bool isAdmitted)
    {
        ClaimsIdentity user = new(claims.Split(' ').Select(static claim => new Claim(claim.Split('=')[0], claim.Split('=')[1])));

        Assert.Equal(isAdmitted, Allow(rule).Admits(new ClaimsPrincipal(user)));
    }

    [Fact]
    public void Sessions_work_with_identical_options_and_end_when_the_options_change()
    {
        using SessionKeys first = new(Allow("groups=ops")), same = new(Allow("groups=ops")), stricter = new(Allow("groups=admins"));
        string session = first.Provider.CreateProtector("test").Protect("ann");

        Assert.Equal(("ann", first.CookieName), (same.Provider.CreateProtector("test").Unprotect(session), same.CookieName));
        Assert.Throws<CryptographicException>(() => stricter.Provider.CreateProtector("test").Unprotect(session));
    }

    private static OpenIdSignIn Allow(string rule) => new()
    {
        Authority = new Uri("https://id.example"),
        ClientId = "walrus",
        ClientSecret = "0123456789abcdef",
        Scopes = [],
        Allowed = [(rule.Split('=')[0], rule.Split('=')[1])],
    };
}
