using Microsoft.Extensions.Configuration;
using Walrus.Hosting.Options;

namespace Walrus.Network.Tests.Hosting.Tls;

/// <summary>Checks that invalid TLS or sign-in options prevent startup, rather than leaving a listener unprotected.</summary>
public sealed class AccessOptionTests
{
    private const string Secret = "0123456789abcdef";
    private const string Client = $"OidcClientId=walrus OidcClientSecret={Secret}";

    [Theory]
    [InlineData("TlsCert=a.pem", "give both")]
    [InlineData("TlsCert= TlsKey=", "the value is empty")]
    [InlineData("TlsCert=missing.pem TlsKey=missing.pem", "missing.pem")]
    [InlineData("TlsCert=a.pem TlsKey=-----BEGIN", "not their content")]
    [InlineData("DashboardToken=", "the value is empty")]
    [InlineData("DashboardToken=hunter2", "--dashboard-token: expected one line of at least 16 characters.")]
    [InlineData($"DashboardToken={Secret} DashboardSignIn=false", "--dashboard-sign-in false")]
    [InlineData($"DashboardToken={Secret} OidcAuthority=https://id.example {Client} OidcAllow=sub=*", "not both")]
    [InlineData($"{Client} OidcAllow=sub=*", "needs --oidc-authority")]
    [InlineData($"OidcAuthority=https://id.example {Client}", "needs --oidc-allow")]
    [InlineData($"OidcAuthority=http://id.example {Client} OidcAllow=sub=*", "an https URL")]
    [InlineData($"OidcAuthority=https://id.example {Client} OidcAllow=admins", "claim=value")]
    [InlineData($"OidcAuthority=https://id.example {Client} OidcAllow=sub=7,admins", "claim=value")]
    [InlineData($"OidcAuthority=https://id.example {Client} OidcAllow=groups=cn=ops,team=a,dc=example", "double quotes")]
    [InlineData($"OidcAuthority=http://ann:{Secret}@id.example {Client} OidcAllow=sub=*", "http://***@id.example")]
    [InlineData("DashboardSignIn=true DashboardUrl=https://w.example/admin GatewayUrl=https://w.example", "stored web page")]
    [InlineData("DashboardSignIn=true DashboardUrl=https://w.example/admin S3Url=https://w.example", "stored web page")]
    public void Invalid_TLS_or_sign_in_options_are_rejected_with_a_reason(string settings, string cause)
    {
        IConfiguration configuration =
            new ConfigurationBuilder().AddCommandLine([.. settings.Split(' ').Select(static one => $"--Walrus:{one}")]).Build();

        Assert.Contains(cause, Assert.Throws<OptionException>(() => ServerOptions.From(configuration)).Message);
    }

    [Theory]
    [InlineData("groups=ops, email = ann@example.com,", "groups: ops", "email: ann@example.com")]
    [InlineData("groups=cn=ops,ou=groups,dc=example", "groups: cn=ops,ou=groups,dc=example")]
    [InlineData("groups=CN=Ops, DC=example,groups=cn=a\\, b,o=x,sub=7", "groups: CN=Ops, DC=example", "groups: cn=a\\, b,o=x", "sub: 7")]
    [InlineData("groups=\"cn=ops,team=a\",uid=ann", "groups: cn=ops,team=a", "uid: ann")]
    [InlineData("https://id.example/roles=Site admins,ou=sales", "https://id.example/roles: Site admins", "ou: sales")]
    public void A_distinguished_name_is_parsed_as_a_single_rule(string text, params string[] rules) =>
        Assert.Equal(rules, ClaimRules.Format.Parse("oidc-allow", text)!.Select(static rule => $"{rule.Claim}: {rule.Value}"));
}
