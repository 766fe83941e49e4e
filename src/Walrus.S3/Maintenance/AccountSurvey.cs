using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Renewing;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Content;

namespace Walrus.S3.Maintenance;

/// <summary>A summary of the certified blobs that S3's account has on the ledger.</summary>
internal sealed record AccountBlobs
{
    /// <summary>The earliest end epoch of the blobs that are still stored.</summary>
    public Epoch? FirstEnd { get; init; }

    /// <summary>The first epoch in which one of the stored blobs is overdue.</summary>
    public long FirstOverdue { get; init; } = long.MaxValue;

    /// <summary>The storage units of the stored blobs, excluding those that were probably sent by other accounts.</summary>
    public long Units { get; init; }

    public long Expired { get; init; }

    /// <summary>The blob that is overdue first, whether it is stored or has expired.</summary>
    public BlobObject? MostUrgent { get; init; }
}

/// <summary>
/// Determines from the ledger alone whether the blobs of S3's account are being renewed. A process uses this while it has no usable
/// database. This class is not thread-safe.
/// </summary>
/// <remarks>
/// A blob is overdue once half of S3's renewal margin has passed. A server with a working database renews or deletes such a blob within an
/// hour, even if another account sent it. If a blob stays overdue for longer, the account is considered neglected. The ledger has no index
/// by owner and end epoch, so this class scans the account at a limited rate, and only when the result may have changed.
/// </remarks>
internal sealed class AccountSurvey(Address account, LedgerReplica replica, NetworkClock clock)
{
    /// <summary>The number of remaining epochs at which a gift, which is a blob sent by another account, counts as overdue.</summary>
    public const uint GiftMargin = 2;

    private const int PageSize = 1000, PagesPerStep = 10;

    private static readonly TimeSpan MaxPatience = TimeSpan.FromHours(1);

    private Pass? _pass;
    private long _validUntil;
    private (ObjectId Blob, DateTimeOffset Since)? _suspect;

    /// <summary>The result of the last complete pass, or null before that.</summary>
    public AccountBlobs? Result { get; private set; }

    /// <summary>Whether a blob has been overdue for so long that no other server can be renewing it.</summary>
    public bool IsNeglected { get; private set; }

    /// <summary>Whether a pass is under way, so that <see cref="Result"/> may be outdated.</summary>
    public bool IsRunning => _pass is not null;

    /// <summary>Continues the current pass, or starts one if it is needed.</summary>
    public void Step()
    {
        _pass ??= replica.Read(machine => IsResultValid(machine) ? null : new Pass(machine.Epoch));
        for (int pages = 0; pages < PagesPerStep && _pass is { } pass; pages++)
        {
            if (replica.Read(machine => ReadPage(machine, pass)))
                continue;

            // A blob that is stored after the pass has started cannot become overdue within this margin.
            _validUntil = pass.Started.Value + (long)replica.Read(PermanentMargin);
            (Result, _pass) = (pass.Found, null);
        }

        if (_pass is null)
            IsNeglected = replica.Read(HasLastingOverdueBlob);
    }

    /// <summary>Makes the next step start a new pass.</summary>
    public void Invalidate() => (_pass, _validUntil) = (null, 0);

    /// <summary>
    /// Whether another account probably sent this blob. S3 buys twice its renewal margin, so a blob whose whole lifetime is below the
    /// margin is unlikely to be its own.
    /// </summary>
    public static bool IsLikelyGift(LedgerMachine machine, BlobObject blob) =>
        blob.End.Value - blob.RegisteredEpoch.Value < MarginOf(machine, blob);

    private static TimeSpan EpochDuration(LedgerMachine machine) => TimeSpan.FromMilliseconds(machine.Genesis.EpochDurationMs);

    private static uint PermanentMargin(LedgerMachine machine) =>
        LockTerms.MarginFor(EpochDuration(machine), machine.Genesis.MaxEpochsAhead);

    private static uint MarginOf(LedgerMachine machine, BlobObject blob) =>
        blob.Deletable ? machine.Genesis.MaxEpochsAhead / 2 : PermanentMargin(machine);

    private static long OverdueEpoch(LedgerMachine machine, BlobObject blob)
    {
        uint left = Math.Max(MarginOf(machine, blob) / 2, 1);
        return (long)blob.End.Value - (IsLikelyGift(machine, blob) ? Math.Min(left, GiftMargin) : left);
    }

    private static AccountBlobs Add(LedgerMachine machine, AccountBlobs found, BlobObject blob)
    {
        long overdue = OverdueEpoch(machine, blob);
        if (found.MostUrgent is null || overdue < OverdueEpoch(machine, found.MostUrgent))
            found = found with { MostUrgent = blob };
        if (blob.End <= machine.Epoch)
            return found with { Expired = found.Expired + 1 };

        return found with
        {
            FirstEnd = found.FirstEnd < blob.End ? found.FirstEnd : blob.End,
            FirstOverdue = Math.Min(found.FirstOverdue, overdue),
            Units = found.Units + (IsLikelyGift(machine, blob) ? 0 : RedStuffParameters.StorageUnits((long)blob.Storage.Size)),
        };
    }

    /// <summary>
    /// Whether the last result is still valid. Renewals only postpone expiry, so a change matters only for a blob that would otherwise be
    /// overdue.
    /// </summary>
    private bool IsResultValid(LedgerMachine machine)
    {
        if (Result is null || machine.Epoch.Value >= _validUntil || Result.FirstEnd <= machine.Epoch)
            return false;
        return Result.MostUrgent is not { } blob || machine.Epoch.Value < OverdueEpoch(machine, blob) || IsUnchanged(machine, blob);
    }

    private bool IsUnchanged(LedgerMachine machine, BlobObject blob) =>
        machine.FindObject(blob.Id) is BlobObject current && current.Owner == account && current.End == blob.End;

    private bool HasLastingOverdueBlob(LedgerMachine machine)
    {
        if (Result?.MostUrgent is not { } blob || !IsOverdue(machine, blob))
        {
            _suspect = null;
            return false;
        }

        // Do not restart the timer for a more urgent blob while the previous blob is still overdue.
        DateTimeOffset now = clock.GetUtcNow();
        bool isStillSuspect = _suspect is { } known && machine.FindObject(known.Blob) is BlobObject former && IsOverdue(machine, former);
        _suspect = isStillSuspect ? _suspect : (blob.Id, now);
        TimeSpan patience = EpochDuration(machine) < MaxPatience ? EpochDuration(machine) : MaxPatience;
        return now - _suspect!.Value.Since >= patience;
    }

    /// <summary>
    /// Returns whether a blob's renewal is overdue. A renewal that S3 would normally postpone during a price spike does not count as
    /// overdue.
    /// </summary>
    private bool IsOverdue(LedgerMachine machine, BlobObject blob)
    {
        bool waitsForPrice = machine.IsPriceSpike && blob.End > PriceSpikes.UrgentUntil(machine.State);
        return !waitsForPrice && machine.Epoch.Value >= OverdueEpoch(machine, blob) && IsUnchanged(machine, blob);
    }

    /// <summary>Reads the next page of the account's objects. Returns false if the pass is complete.</summary>
    private bool ReadPage(LedgerMachine machine, Pass pass)
    {
        ObjectId[] page = [.. machine.OwnedObjects(account, pass.After).Take(PageSize)];
        foreach (ObjectId id in page)
        {
            pass.After = id;
            if (machine.FindObject(id) is BlobObject { CertifiedEpoch: not null } blob)
                pass.Found = Add(machine, pass.Found, blob);
        }

        return page.Length == PageSize;
    }

    private sealed record Pass(Epoch Started)
    {
        public ObjectId? After { get; set; }

        public AccountBlobs Found { get; set; } = new();
    }
}
