using Walrus.Cli;
using Walrus.Cli.Network;

namespace Walrus.Network.Tests.Cli.Network;

public sealed class NetworkFailureTests
{
    [Fact]
    public void A_client_error_that_wraps_another_keeps_its_own_message()
    {
        WalrusException busy = new(WalrusError.Unavailable, "The gateway returned 503.");
        WalrusException stopped = new(busy.Error, $"Specify the encoding. {busy.Message}", busy);

        CommandFailedException failed = NetworkFailure.Explain(stopped)!;

        Assert.Equal("Specify the encoding. The gateway returned 503.", failed.Message);
        Assert.Contains("walrus health", failed.Next, StringComparison.Ordinal);
    }
}
