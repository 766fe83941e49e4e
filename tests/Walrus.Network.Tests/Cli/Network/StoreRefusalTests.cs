using System.Net;
using Walrus.Cli;
using Walrus.Cli.Network;
using Walrus.Client.Http;
using Walrus.Client.Storing;
using Walrus.Ledger.Errors;

namespace Walrus.Network.Tests.Cli.Network;

public sealed class StoreRefusalTests
{
    [Theory]
    [InlineData(HttpStatusCode.BadRequest, "INVALID_EPOCHS", "Nothing was spent. Check the options")]
    [InlineData(HttpStatusCode.BadRequest, Reason.EInsufficientBalance, "its operator has to add WAL")]
    [InlineData(HttpStatusCode.TooManyRequests, Reason.EStorageExceeded, "Nothing was spent. Try fewer epochs")]
    [InlineData(HttpStatusCode.TooManyRequests, null, "Nothing was spent. Try again in a few seconds.")]
    [InlineData(HttpStatusCode.RequestEntityTooLarge, null, "Split the file")]
    [InlineData(HttpStatusCode.UnavailableForLegalReasons, "FORBIDDEN_BLOB", "does not accept this blob")]
    [InlineData(HttpStatusCode.Unauthorized, null, "that you may use")]
    [InlineData(HttpStatusCode.GatewayTimeout, "INSUFFICIENT_CONFIRMATIONS", "`walrus health`")]
    [InlineData(HttpStatusCode.InternalServerError, "INTERNAL_ERROR", "does not pay twice")]
    public void Each_store_error_includes_its_reason_and_a_remedy(HttpStatusCode code, string? reason, string next)
    {
        CommandFailedException failed = StoreRefusal.Explain(new StoreRefusedException(code, reason, null, "it went wrong."));
        Assert.Equal($"The blob was not stored: it went wrong{(reason is null ? "" : $" ({reason})")}.", failed.Message);
        Assert.Contains(next, failed.Next, StringComparison.Ordinal);
    }

    [Fact]
    public void A_full_gateway_disk_suggests_retrying_later() =>
        Assert.StartsWith(
            "Try again in a few seconds.",
            StoreRefusal.Explain(
                new StoreRefusedException(HttpStatusCode.ServiceUnavailable, "DISK_FULL", ErrorStatus.Unavailable, "full")).Next,
            StringComparison.Ordinal);
}
