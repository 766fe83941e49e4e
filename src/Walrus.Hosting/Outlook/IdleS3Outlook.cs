using Walrus.Client.Founding;
using Walrus.Core.Identifiers;
using Walrus.Grains.Health;
using Walrus.Grains.Ledger;
using Walrus.Grains.Outlook;
using Walrus.Grains.Time;
using Walrus.S3.Maintenance;
using Walrus.S3.Model;

namespace Walrus.Hosting.Outlook;

/// <summary>Watches S3's blobs from a process that has S3's key but does not run S3, in case no other process renews them.</summary>
internal sealed class IdleS3Outlook(KeyRing keys, LedgerReplica replica, HealthBoard health, NetworkClock clock) : IOutlookSource
{
    private readonly BlobExpiryOutlook _outlook = new(replica, health);
    private Address? _account;
    private AccountSurvey? _survey;

    public ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken)
    {
        _survey ??= OpenSurvey();
        if (_survey is not null)
        {
            _survey.Step();
            _outlook.ReportWithoutRole(_survey);
        }

        return _outlook.ReadOutlookAsync(cancellationToken);
    }

    /// <summary>Returns null if there is no key, or if S3 has never used it.</summary>
    private AccountSurvey? OpenSurvey()
    {
        if (!keys.Derives && !File.Exists(keys.BucketsFile))
            return null;

        _account ??= new MasterKey(keys.Buckets()).Account.Address;
        bool wasUsed = replica.Read(machine => machine.FindAccount(_account.Value)?.Nonce > 0);
        return wasUsed ? new AccountSurvey(_account.Value, replica, clock) : null;
    }
}
