using Walrus.Core.Identifiers;
using Walrus.Ledger.Founding;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Maintenance;
using Walrus.S3.Model;

namespace Walrus.Hosting.Outlook;

/// <summary>Monitors S3's blobs from a process that has S3's key but does not run S3, in case no other process renews them.</summary>
internal sealed class IdleS3Outlook(KeyRing keys, LedgerReplica replica, HealthRegistry health, NetworkClock clock) : IOutlookSource
{
    private static readonly OutlookEntry UnreadableKey =
        new(OutlookKind.Renewals, "s3_blobs", "Checks of S3's blobs", "The file buckets.key is damaged or cannot be read.")
        {
            IsAtRisk = true,
            Remedy = "Check its permissions, or restore it from a backup of the keys. If S3 is not used, move it out of the keys folder.",
        };

    private readonly BlobExpiryOutlook _outlook = new(replica, health);
    private Address? _account;
    private AccountSurvey? _survey;

    public ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken)
    {
        try
        {
            _account ??= keys.FindBuckets() is { } secret ? new MasterKey(secret).Account.Address : null;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return ValueTask.FromResult<IReadOnlyList<OutlookEntry>>([UnreadableKey]);
        }

        _survey ??= OpenSurvey();
        if (_survey is not null)
        {
            _survey.Step();
            _outlook.ReportWithoutRole(_survey, hasKeyFile: keys.BucketsFile is not null);
        }

        return _outlook.ReadOutlookAsync(cancellationToken);
    }

    /// <summary>Creates a survey of S3's account. Returns null if there is no key, or if S3 has never used the key.</summary>
    private AccountSurvey? OpenSurvey()
    {
        if (_account is not { } account)
            return null;

        bool wasUsed = replica.Read(machine => machine.FindAccount(account)?.Nonce > 0);
        return wasUsed ? new AccountSurvey(account, replica, clock) : null;
    }
}
