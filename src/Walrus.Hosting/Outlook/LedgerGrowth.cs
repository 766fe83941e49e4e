using Walrus.Client.Text;
using Walrus.Ledger;
using Walrus.Runtime.Operations.Outlook;

namespace Walrus.Hosting.Outlook;

/// <summary>Predicts what renewals add to the journal. They come in bursts weeks apart, so a disk's recent rate misses them.</summary>
internal sealed record LedgerGrowth(double RenewalsPerDay, DateTimeOffset Now)
{
    public const int JournalBytesPerRenewal = 60;

    private const double MinBytesPerDay = 100_000;

    // Shorter epochs are for tests, whose blobs are not renewed for days.
    private static readonly TimeSpan MinEpoch = TimeSpan.FromHours(1);

    /// <summary>Assumes that all certified blobs are renewed halfway through the longest period, as S3's are.</summary>
    public static LedgerGrowth Of(LedgerMachine machine, DateTimeOffset now)
    {
        double epochDays = (double)machine.Genesis.EpochDurationMs / TimeSpan.MillisecondsPerDay;
        double daysPerRenewal = epochDays * machine.Genesis.MaxEpochsAhead / 2;
        return new LedgerGrowth(epochDays < MinEpoch.TotalDays ? 0 : machine.CertifiedCount / daysPerRenewal, now);
    }

    /// <summary>Adds the prediction to the entry of a disk on which each renewal takes the given number of bytes.</summary>
    public OutlookEntry AddTo(OutlookEntry disk, int bytesPerRenewal)
    {
        double perDay = RenewalsPerDay * bytesPerRenewal;
        if (disk.Left is not { } free || perDay < MinBytesPerDay)
            return disk;
        return disk with
        {
            State = $"{disk.State} Renewing all blobs adds {HumanText.Size(perDay * 365)} a year to the ledger's history.",
            RunsOut = Forecast.RunsOut(free, perDay, Now),
        };
    }
}
