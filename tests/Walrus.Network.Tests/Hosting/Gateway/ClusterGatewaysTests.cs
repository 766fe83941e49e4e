using System.Net;
using Walrus.Gateway.Resuming;
using Walrus.Hosting.Gateway;

namespace Walrus.Network.Tests.Hosting.Gateway;

public sealed class ClusterGatewaysTests
{
    [Theory]
    [InlineData("127.0.0.1", "http://127.0.0.1:22000/")]
    [InlineData("0.0.0.0", "http://10.0.0.7:22000/")]
    [InlineData("::", "http://10.0.0.7:22000/")]
    [InlineData("::1", "http://[::1]:22000/")]
    public void The_URL_of_a_gateway_is_derived_from_its_bind_address(string bind, string expected)
    {
        string said = ClusterGateways.Describe("g0/spool", new IPEndPoint(IPAddress.Parse(bind), 22000));
        Assert.Equal(new Uri(expected), ClusterGateways.Find(GatewayName.Of("g0/spool"), said, IPAddress.Parse("10.0.0.7")));
        Assert.Null(ClusterGateways.Find(GatewayName.Of("g1/spool"), said, IPAddress.Parse("10.0.0.7")));
    }

    [Theory]
    [InlineData("")]
    [InlineData("a")]
    [InlineData("a nowhere")]
    public void An_unknown_description_format_is_ignored(string said) => Assert.Null(ClusterGateways.Find("a", said, IPAddress.Loopback));
}
