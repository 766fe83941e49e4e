using System.Net;
using Walrus.Hosting.Process;

namespace Walrus.Hosting.Tests.Process;

public sealed class ListenersTests
{
    [Theory]
    [InlineData("0.0.0.0", "http://127.0.0.1:31415/")]
    [InlineData("::", "http://127.0.0.1:31415/")]
    [InlineData("::1", "http://[::1]:31415/")]
    [InlineData("10.0.0.7", "http://10.0.0.7:31415/")]
    public void A_printed_URL_can_be_dialled(string bind, string url) =>
        Assert.Equal(url, Listeners.UrlOf(IPAddress.Parse(bind), 31415, tls: null).AbsoluteUri);
}
