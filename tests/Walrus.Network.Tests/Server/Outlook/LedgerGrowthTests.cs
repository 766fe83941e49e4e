using Walrus.Core.Bcs;
using Walrus.Hosting.Outlook;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Server.Outlook;

public sealed class LedgerGrowthTests
{
    [Fact]
    public void The_assumed_sizes_match_a_batch_of_renewals()
    {
        const int count = TransactionLimits.MaxCommands;
        TestLedger ledger = TestLedger.WithFees();
        BlobObject[] blobs = [.. Enumerable.Range(0, count).Select(Store)];

        ledger.Ok(ledger.Developer, blobs.Select(static blob => new RenewBlob(blob.Id, blob.End, 26, 10_000)));

        double journal = BcsFormat.ToBytes(ledger.Blocks[^1]).Length;
        Assert.Equal(LedgerGrowth.JournalBytesPerRenewal, journal / count, tolerance: 10);
        Assert.InRange(LedgerGrowth.Of(ledger.Machine, default).RenewalsPerDay, count / 27.0, count / 26.0);

        BlobObject Store(int root) => ledger.Certify(ledger.Developer, ledger.Register(ledger.Developer, (ulong)root));
    }

    [Fact]
    public void A_disk_without_a_history_gets_a_date_from_the_renewals()
    {
        LedgerGrowth growth = new(RenewalsPerDay: 400_000, DateTimeOffset.UnixEpoch);
        OutlookEntry disk = new(OutlookKind.Disk, "data", "The data disk", "2 GB free.") { Left = 2e9 };

        Assert.Equal(growth.Now.AddDays(20), growth.AddTo(disk, bytesPerRenewal: 250).RunsOut);
        Assert.Same(disk, growth.AddTo(disk, bytesPerRenewal: 0));
    }
}
