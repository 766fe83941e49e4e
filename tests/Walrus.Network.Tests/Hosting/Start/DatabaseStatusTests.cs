using Walrus.Storage.Postgres.Recovery;

namespace Walrus.Network.Tests.Hosting.Start;

public sealed class DatabaseStatusTests
{
    private static readonly RecoveryState Known =
        new(RecoveryPhase.Starting, DateTimeOffset.UnixEpoch, Marks: [], new RecoveryOutcome(Silent: [], Ledger: null));

    [Fact]
    public void Only_a_recovery_that_is_later_than_the_start_pauses_the_process()
    {
        DatabaseStatus status = new(Known);

        status.Follow(Known with { Phase = RecoveryPhase.Done });
        Assert.False(status.IsLedgerInDoubt);
        status.Follow(Known with { Date = Known.Date.AddMilliseconds(1) });
        Assert.True(status is { IsPaused: true, IsLedgerInDoubt: true, Loss: null });
        status.Follow(state: null);
        Assert.False(status.IsLedgerInDoubt);
    }

    [Fact]
    public void A_loss_of_the_catalog_alone_casts_no_doubt_on_the_ledger()
    {
        DatabaseStatus status = new() { CatalogLoss = "Commits are lost." };
        Assert.False(status.IsLedgerInDoubt);

        status.LedgerLoss = "Blocks are lost.";

        Assert.Equal((true, "Blocks are lost. Commits are lost."), (status.IsLedgerInDoubt, status.Loss));
    }

    [Fact]
    public void The_catalog_is_recovered_only_by_a_start_during_a_recovery()
    {
        Assert.Same(Known, new DatabaseStatus(Known).PendingRecovery);
        Assert.Null(new DatabaseStatus(Known with { Phase = RecoveryPhase.Done }).PendingRecovery);
    }
}
