using System.Threading.RateLimiting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Blobs.Renewing;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Http;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>The account that owns and pays for S3's blobs. Its state is read from this process's ledger replica.</summary>
internal sealed partial class BlobAccount(
    S3Setup setup, LedgerReplica replica, AccountSubmitters submitters, RenewalService renewals, AccountRefill refill,
    LedgerFounding founding, ILogger<BlobAccount> logger)
{
    private const int PageSize = 500;

    private readonly ConcurrencyLimiter _funding = Limiters.Create(1, waiting: int.MaxValue);

    public Address Address => setup.Key.Account.Address;

    public RenewalPayer Payer => new("S3", setup.Key.Account);

    /// <summary>The maximum lifetime that the ledger allows, in epochs.</summary>
    public uint MaxEpochs => founding.Genesis.MaxEpochsAhead;

    public TimeSpan EpochDuration => TimeSpan.FromMilliseconds(founding.Genesis.EpochDurationMs);

    public Epoch Epoch => replica.Read(static machine => machine.Epoch);

    public ulong Balance => BalanceOf(Address);

    /// <summary>The balance of the development account that funds this account, or 0 if there is none.</summary>
    public ulong SponsorBalance => setup.Sponsor is { } sponsor ? BalanceOf(sponsor.Address) : 0;

    /// <summary>The number of the account's transactions.</summary>
    public ulong Nonce => replica.Read(machine => machine.FindAccount(Address)?.Nonce ?? 0);

    public bool WasUsed => Nonce > 0;

    public string FundingCommand => $"walrus send-wal --to {Address} --amount 1000";

    /// <summary>The network's capacity, in encoded bytes.</summary>
    public long Capacity => long.CreateSaturating(replica.Read(static machine => machine.TotalCapacity));

    /// <summary>The encoded bytes that the network can still sell.</summary>
    public long UnsoldBytes => long.CreateSaturating(
        replica.Read(static machine => machine.CapacityForSale - Math.Min(machine.UsedCapacity, machine.CapacityForSale)));

    /// <summary>The encoded bytes that deleted blobs have left behind. The ledger counts them as sold, but S3 reuses them.</summary>
    public long SpareBytes => long.CreateSaturating(replica.Read(machine => machine.CountReusableBytes(Address)));

    public int CommitteeSize => replica.Read(static machine => machine.CurrentCommittee.Members.Count);

    public string CapacityRemedy => replica.Read(static machine => machine.AdviseOnCapacity());

    private LedgerPrices Prices => replica.Read(static machine => machine.Prices);

    public ulong CostPerEpoch(long units) => ulong.CreateSaturating((UInt128)units * Prices.Storage);

    /// <summary>Returns the cost of writing and storing the given number of units, by default for the maximum lifetime.</summary>
    public ulong CostOfStoring(long units, uint? epochs = null) =>
        ulong.CreateSaturating((UInt128)CostPerEpoch(units) * (epochs ?? MaxEpochs) + (UInt128)units * Prices.Write);

    /// <summary>Returns the number of epochs for which the balance covers the given units, or null if they cost nothing.</summary>
    public ulong? EpochsCovered(long units) => CostPerEpoch(units) is > 0 and var cost ? Balance / cost : null;

    /// <summary>Finds a blob object that this account owns.</summary>
    public BlobObject? Find(ObjectId id) =>
        replica.Read(machine => machine.FindObject(id)) is BlobObject blob && blob.Owner == Address ? blob : null;

    /// <summary>Returns whether the network is currently required to store this object's blob.</summary>
    public bool Holds(ObjectId id) => FindHeld(id) is not null;

    public BlobObject? FindHeld(ObjectId id) => Find(id) is { CertifiedEpoch: not null } blob && blob.End > Epoch ? blob : null;

    /// <summary>Whether the blob can be read, whichever account pays for it.</summary>
    public bool IsCertified(BlobId blob) => replica.Read(machine => machine.IsCertified(blob));

    /// <summary>Lists the unexpired certified objects of a blob, from any account and including burned objects.</summary>
    public IEnumerable<BlobObjectInfo> ListCertifiedObjects(BlobId blob) =>
        replica.Read(machine => machine.FindBlob(blob))?.Objects.Values.Where(static known => known.CertifiedEpoch is not null) ?? [];

    public BucketEncoding EncodingOf(BlobId blob) => replica.Read(machine => machine.EncodingOf(blob)).ToBucketEncoding();

    public bool IsDenied(BlobId blob) => replica.Read(machine => machine.FindBlob(blob)?.Denied is not null);

    /// <summary>Lists one page of the account's objects of all kinds, sorted by id.</summary>
    public LedgerObject[] ListObjects(ObjectId? after, int limit) =>
        replica.Read(machine => machine.OwnedObjects(Address, after).Take(limit).Select(id => machine.FindObject(id)!).ToArray());

    /// <summary>
    /// Lists the blob objects that are labeled as snapshots. They are read in pages, so the replica is never locked for long.
    /// </summary>
    public IEnumerable<ObjectId> ListSnapshotBlobs()
    {
        ObjectId? after = null;
        while (replica.Read(machine => machine.Published.Snapshots.List(Address, after).Take(PageSize).ToArray()) is [.., var last] page)
        {
            after = last;
            foreach (ObjectId id in page)
                yield return id;
        }
    }

    /// <summary>Lists the reservations on the first page that can be used now.</summary>
    public List<StorageReservation> ListSpareSpace() => replica.Read(machine => machine.ListSpareSpace(Address).ToList());

    /// <summary>Lists reservations that hold no blob. Anyone can send the account any number of them, so there must be a limit.</summary>
    public List<StorageReservation> ListFirstReservations(int limit) =>
        replica.Read(machine => machine.OwnedReservations(Address).Take(limit).ToList());

    /// <summary>Whether the account's spare space and the network's free capacity together can hold this many encoded bytes.</summary>
    public bool HasSpaceFor(long bytes)
    {
        long missing = bytes - UnsoldBytes;
        return (missing <= 0 || SpareBytes >= missing) && replica.Read(machine => machine.HasRoomToRegister(ulong.CreateSaturating(bytes)));
    }

    /// <summary>
    /// Returns the number of epochs for which to reserve this many encoded bytes. The reservation ends at the first sold-out epoch if the
    /// ledger allows a stored blob to be extended past that epoch.
    /// </summary>
    public uint EpochsToReserve(ulong bytes) =>
        replica.Read(machine => machine.IsActive(Feature.AssuredRenewals) ? Math.Max(machine.EpochsForSale(bytes), 1) : MaxEpochs);

    /// <summary>Extends blobs for a waiting request, and throws unless every blob reaches its requested end epoch.</summary>
    public async Task ExtendNowAsync(IReadOnlyCollection<DueBlob> blobs, CancellationToken cancellationToken)
    {
        RenewalResult result = await renewals.RenewAsync(Payer with { CannotWait = true }, blobs, cancellationToken);
        if (!blobs.All(blob => FindHeld(blob.Id)?.End >= blob.Until))
            throw S3Exception.SlowDown($"The network did not extend a blob as far as this request needs. {result.Failure}".TrimEnd());
    }

    /// <summary>Brings the replica up to date. Call this before concluding that something is missing from the ledger.</summary>
    public Task CatchUpAsync(CancellationToken cancellationToken) => replica.RequireCaughtUpAsync(cancellationToken);

    /// <summary>
    /// Catches up without querying the committee, once this process has been up to date. This works while the ledger is halted.
    /// </summary>
    public Task RequireKnownBlocksAsync(CancellationToken cancellationToken) => replica.RequireKnownBlocksAsync(cancellationToken);

    /// <summary>Submits the commands as one transaction, if there are any.</summary>
    public Task SubmitAsync(IReadOnlyCollection<Command> commands, CancellationToken cancellationToken) => commands.Count == 0
        ? Task.CompletedTask
        : SubmitAsync(commands.Aggregate(new TransactionBuilder(), static (all, next) => all.Add(next)), cancellationToken);

    public Task SubmitAsync(TransactionBuilder commands, CancellationToken cancellationToken) =>
        submitters.For(setup.Key.Account).SubmitAsync(commands, cancellationToken);

    /// <summary>Throws, with the given reason, unless the account has at least this balance.</summary>
    public async ValueTask RequireFundsAsync(ulong balance, string reason)
    {
        if (!await TopUpAsync(balance))
            throw S3Exception.QuotaExceeded(
                $"The S3 account has {HumanText.Wal(Balance)} but needs {HumanText.Wal(balance)}: {reason}. Fund it: {FundingCommand}");
    }

    /// <summary>Returns whether the account has this balance. The sponsor or the treasury tops it up first, if there is one.</summary>
    public async ValueTask<bool> TopUpAsync(ulong balance)
    {
        if (Balance >= balance)
            return true;

        using RateLimitLease turn = await _funding.AcquireAsync();
        await CatchUpAsync(CancellationToken.None);
        if (Balance < balance && setup.Sponsor is { } sponsor && SponsorBalance / 100 is var gift && gift >= balance - Balance)
            await submitters.For(sponsor).SubmitAsync(new TransactionBuilder().Add(new TransferWal(Address, gift)));
        await RefillAsync(balance);
        return Balance >= balance;
    }

    /// <summary>
    /// Refills the account. A failure is only logged, so that it does not stop the renewals that the current balance covers.
    /// </summary>
    private async Task RefillAsync(ulong balance)
    {
        try
        {
            await refill.TopUpAsync(Address, balance, CancellationToken.None);
        }
        catch (Exception ex) when (ex is LedgerRefusedException or LedgerSilentException)
        {
            LogNotRefilled(ex.Message);
        }
    }

    private ulong BalanceOf(Address address) => replica.Read(machine => machine.FindAccount(address)?.Balance ?? 0);

    [LoggerMessage(1, LogLevel.Warning, "The S3 account could not be refilled: {Cause}")]
    private partial void LogNotRefilled(string cause);
}
