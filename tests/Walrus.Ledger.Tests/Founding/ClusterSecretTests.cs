using Walrus.Ledger.Founding;

namespace Walrus.Ledger.Tests.Founding;

public sealed class ClusterSecretTests
{
    private const string Text = "q0jB4m1v7Zt0b8cXy2Ew5Hn6Rk9Ls3Ud+Pf/AgTiVoM=";

    [Fact]
    public void A_secret_derives_the_same_keys_in_every_release()
    {
        ClusterSecret secret = ClusterSecret.TryParse($" {Text}\n")!;
        // Computed with Python's hmac module.
        Assert.Equal(
            "72f192965fc5add62ac77e4f1845cc8c1c39e649cb76bec2146d2ddf119810ce",
            Convert.ToHexStringLower(secret.Derive("key/account/gateway")));
        Assert.NotEqual(secret.Derive("key/account/gateway"), secret.Derive("key/account/gateway-1"));
        Assert.DoesNotContain(Text, secret.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("changeme")]
    [InlineData("9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822c")]
    [InlineData("aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaz")]
    [InlineData("0123456789-0123456789-0123456789-0123456789-0123456789")]
    [InlineData("replace this text with the secret of your own cluster")]
    public void A_weak_secret_is_refused(string text) => Assert.Null(ClusterSecret.TryParse(text));
}
