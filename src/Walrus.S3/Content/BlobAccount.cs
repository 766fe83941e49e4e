using System.Threading.RateLimiting;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Http;
using Walrus.Ledger;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;

namespace Walrus.S3.Content;

/// <summary>The account that owns and pays for the blobs of S3, as this process's replica of the ledger sees it.</summary>
internal sealed class BlobAccount(S3Setup setup, LedgerReplica replica, AccountSubmitters submitters, LedgerFounding founding)
{
    private const int PageSize = 500;

    private readonly ConcurrencyLimiter _funding = Limiters.Create(1, waiting: int.MaxValue);

    public Address Address => setup.Key.Account.Address;

    /// <summary>The longest lifetime that the ledger sells.</summary>
    public uint MaxEpochs => founding.Genesis.MaxEpochsAhead;

    public TimeSpan EpochDuration => TimeSpan.FromMilliseconds(founding.Genesis.EpochDurationMs);

    public Epoch Epoch => replica.Read(static machine => machine.Epoch);

    public ulong Balance => BalanceOf(Address);

    /// <summary>The number of the account's transactions.</summary>
    public ulong Nonce => replica.Read(machine => machine.FindAccount(Address)?.Nonce ?? 0);

    public bool WasUsed => Nonce > 0;

    public string FundingCommand => $"walrus send-wal --to {Address} --amount 1000";

    private LedgerPrices Prices => replica.Read(static machine => machine.Prices);

    public ulong CostPerEpoch(long units) => ulong.CreateSaturating((UInt128)units * Prices.Storage);

    /// <summary>The cost of writing so many units, and of keeping them, by default for the longest lifetime.</summary>
    public ulong CostOfStoring(long units, uint? epochs = null) =>
        ulong.CreateSaturating((UInt128)CostPerEpoch(units) * (epochs ?? MaxEpochs) + (UInt128)units * Prices.Write);

    /// <summary>The epochs for which the balance pays for so many units; null if they cost nothing.</summary>
    public ulong? EpochsCovered(long units) => CostPerEpoch(units) is > 0 and var cost ? Balance / cost : null;

    /// <summary>A blob object of this account.</summary>
    public BlobObject? Find(ObjectId id) =>
        replica.Read(machine => machine.FindObject(id)) is BlobObject blob && blob.Owner == Address ? blob : null;

    /// <summary>Whether the network must keep this object's blob now.</summary>
    public bool Holds(ObjectId id) => FindHeld(id) is not null;

    public BlobObject? FindHeld(ObjectId id) => Find(id) is { CertifiedEpoch: not null } blob && blob.End > Epoch ? blob : null;

    /// <summary>Whether the ledger charges fees, and would extend this object at the floor price.</summary>
    public bool IsDueForRenewal(ObjectId id) => replica.Read(machine => machine.Fees.IsCharged && machine.IsDueForRenewal(id));

    /// <summary>Whether the blob can be read, whichever account pays for it.</summary>
    public bool IsCertified(BlobId blob) => replica.Read(machine => machine.IsCertified(blob));

    /// <summary>The certified objects of a blob that have not ended, of any account. Burned ones are among them.</summary>
    public IEnumerable<BlobObjectInfo> ListCertifiedObjects(BlobId blob) =>
        replica.Read(machine => machine.FindBlob(blob))?.Objects.Values.Where(static known => known.CertifiedEpoch is not null) ?? [];

    public bool IsDenied(BlobId blob) => replica.Read(machine => machine.FindBlob(blob)?.Denied is not null);

    /// <summary>All blob objects, in pages, so that the replica is never locked for long.</summary>
    public IEnumerable<BlobObject[]> ListBlobs()
    {
        ObjectId? after = null;
        while (replica.Read(ReadPage) is [.., { } last] page)
        {
            after = last.Id;
            yield return [.. page.OfType<BlobObject>()];
        }

        LedgerObject?[] ReadPage(LedgerMachine machine) =>
            [.. machine.OwnedObjects(Address, after).Take(PageSize).Select(machine.FindObject)];
    }

    /// <summary>One page of the reservations that hold no blob and can be used now.</summary>
    public List<StorageReservation> ListSpareSpace() => replica.Read(
        machine =>
            machine.OwnedReservations(Address).Where(space => space.Size > 0 && space.Covers(machine.Epoch)).Take(PageSize).ToList());

    public List<ObjectId> ListExpiredSpace() => replica.Read(
        machine => machine.OwnedReservations(Address).Where(space => space.End <= machine.Epoch).Select(static space => space.Id).ToList());

    /// <summary>Whether the account's spare space and the network's free capacity add up to so many encoded bytes.</summary>
    public bool HasSpaceFor(long bytes)
    {
        double free = replica.Read(static machine => Math.Max((double)machine.TotalCapacity - machine.UsedCapacity, 0));
        return free + ListSpareSpace().Sum(static space => (double)space.Size) >= bytes;
    }

    /// <summary>Call it before concluding that the ledger lacks something.</summary>
    public Task CatchUpAsync(CancellationToken cancellationToken) => replica.RequireCaughtUpAsync(cancellationToken);

    /// <summary>The same without asking the committee, once this process has been current. It works during a halt.</summary>
    public Task RequireKnownBlocksAsync(CancellationToken cancellationToken) => replica.RequireKnownBlocksAsync(cancellationToken);

    /// <summary>Submits the commands as one transaction, if there are any.</summary>
    public Task SubmitAsync(IReadOnlyCollection<Command> commands, CancellationToken cancellationToken) => commands.Count == 0
        ? Task.CompletedTask
        : SubmitAsync(commands.Aggregate(new TransactionBuilder(), static (all, next) => all.Add(next)), cancellationToken);

    public Task SubmitAsync(TransactionBuilder commands, CancellationToken cancellationToken) =>
        submitters.For(setup.Key.Account).SubmitAsync(commands, cancellationToken);

    /// <summary>Refuses a store unless the account has this balance, for the given reason.</summary>
    public async ValueTask RequireFundsAsync(ulong balance, string reason)
    {
        if (!await TopUpAsync(balance))
            throw S3Exception.QuotaExceeded($"The S3 account has {Balance} FROST but needs {balance}: {reason}. Fund it: {FundingCommand}");
    }

    /// <summary>Returns whether the account has this balance. A development network tops it up first.</summary>
    public async ValueTask<bool> TopUpAsync(ulong balance)
    {
        if (Balance >= balance)
            return true;

        using RateLimitLease turn = await _funding.AcquireAsync();
        await CatchUpAsync(CancellationToken.None);
        if (Balance < balance && setup.Sponsor is { } sponsor && BalanceOf(sponsor.Address) / 100 is var gift
            && gift >= balance - Balance)
            await submitters.For(sponsor).SubmitAsync(new TransactionBuilder().Add(new TransferWal(Address, gift)));
        return Balance >= balance;
    }

    private ulong BalanceOf(Address address) => replica.Read(machine => machine.FindAccount(address)?.Balance ?? 0);
}
