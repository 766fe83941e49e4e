using Microsoft.Extensions.Configuration;
using Walrus.Hosting.Gateway;
using Walrus.Hosting.Options;

namespace Walrus.Network.Tests.Hosting.Gateway;

public sealed class OpenGatewayTests
{
    [Theory]
    [InlineData("Bind=0.0.0.0", true)]
    [InlineData("Bind=0.0.0.0 JwtVerifyUpload=true", true)]
    [InlineData("Dev=false TrustedProxies=127.0.0.1", true)]
    [InlineData("S3Bind=0.0.0.0 GatewayUrl=https://blobs.example.com", true)]
    [InlineData("Bind=0.0.0.0 JwtDecodeSecret=hunter2hunter2hunter2hunter2hunter2", false)]
    [InlineData("Bind=0.0.0.0 Roles=node", false)]
    [InlineData("S3Bind=0.0.0.0 TrustedProxies=10.0.0.1", false)]
    [InlineData("Dev=false", false)]
    [InlineData("Dev=true TrustedProxies=127.0.0.1", false)]
    public void An_opened_gateway_is_reported_if_others_reach_it_and_it_verifies_no_token(string settings, bool isOpen)
    {
        Assert.Equal(isOpen, OpenGateway.Describe(Parse($"{settings} OpenGateway=true")) is not null);
        Assert.Null(OpenGateway.Describe(Parse(settings)));
    }

    [Theory]
    [InlineData("Bind=0.0.0.0", true)]
    [InlineData("Dev=false", true)]
    [InlineData("TrustedProxies=127.0.0.1", true)]
    [InlineData("GatewayUrl=https://blobs.example.com", true)]
    [InlineData("Bind=0.0.0.0 JwtExpiringSec=60", true)]
    [InlineData("Bind=0.0.0.0 OpenGateway=true", false)]
    [InlineData("Data=memory", false)]
    public void Only_a_development_gateway_pays_for_everybody_by_default(string settings, bool paysOnlyForOwner) =>
        Assert.Equal(paysOnlyForOwner, Parse(settings).GatewaySettings.PaysOnlyForOwner);

    [Theory]
    [InlineData("Bind=0.0.0.0", true)]
    [InlineData("DashboardBind=::", true)]
    [InlineData("TrustedProxies=127.0.0.1", true)]
    [InlineData("Dev=false DashboardUrl=https://walrus.example", true)]
    [InlineData("Bind=0.0.0.0 DashboardBind=127.0.0.1", false)]
    [InlineData("Bind=0.0.0.0 DashboardSignIn=false", false)]
    [InlineData("Dev=false", false)]
    public void A_dashboard_beyond_loopback_needs_sign_in_by_default(string settings, bool needsSignIn) =>
        Assert.Equal(needsSignIn, Parse(settings).DashboardOptions.SignIn is not null);

    [Theory]
    [InlineData("S3Bind=0.0.0.0")]
    [InlineData("DashboardBind=0.0.0.0")]
    public void A_public_address_for_one_listener_rules_out_development(string setting)
    {
        Assert.False(Parse(setting).Dev);
        Assert.Throws<OptionException>(() => Parse($"{setting} Dev=true"));
    }

    private static ServerOptions Parse(string settings) => ServerOptions.From(new ConfigurationBuilder()
        .AddInMemoryCollection(settings.Split(' ').Select(static setting => setting.Split('='))
            .ToDictionary(static pair => $"Walrus:{pair[0]}", static pair => (string?)pair[1]))
        .Build());
}
