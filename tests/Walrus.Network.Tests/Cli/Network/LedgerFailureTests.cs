using Walrus.Cli;
using Walrus.Cli.Network;
using Walrus.Client.Ledger;
using Walrus.Ledger.Errors;

namespace Walrus.Network.Tests.Cli.Network;

public sealed class LedgerFailureTests
{
    [Theory]
    [InlineData(Reason.EInsufficientBalance, "does not have enough WAL", "--wallet")]
    [InlineData(Reason.EStorageExceeded, "does not have enough free space", "fewer epochs")]
    [InlineData(Reason.EInvalidBlobId, "does not match the root hash", "walrus encode")]
    [InlineData(Reason.EChannelNotFound, "no read balance", "read-balance deposit")]
    [InlineData(Reason.EChannelClosing, "is closed", "read-balance withdraw")]
    [InlineData(Reason.EChannelNotClosed, "cannot be withdrawn yet", "read-balance close")]
    [InlineData("EReasonOfTomorrow", "does not allow this", "try again later")]
    public void Each_abort_reason_has_an_explanation_and_a_remedy(string reason, string meaning, string next)
    {
        CommandFailedException failed = LedgerFailure.Explain(new TransactionAbortedException(reason));
        Assert.Contains(meaning, failed.Message, StringComparison.Ordinal);
        Assert.EndsWith($"({reason}).", failed.Message, StringComparison.Ordinal);
        Assert.Contains(next, failed.Next, StringComparison.Ordinal);
    }
}
