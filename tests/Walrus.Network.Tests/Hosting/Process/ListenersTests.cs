using System.Net;
using Walrus.Hosting.Parts;

namespace Walrus.Network.Tests.Hosting.Process;

public sealed class ListenersTests
{
    [Theory]
    [InlineData("0.0.0.0", "http://127.0.0.1:31415/")]
    [InlineData("::", "http://127.0.0.1:31415/")]
    [InlineData("::1", "http://[::1]:31415/")]
    [InlineData("10.0.0.7", "http://10.0.0.7:31415/")]
    public void The_printed_URL_uses_an_address_that_clients_can_connect_to(string bind, string url) =>
        Assert.Equal(url, Listeners.UrlOf(IPAddress.Parse(bind), 31415, tls: null).AbsoluteUri);
}
