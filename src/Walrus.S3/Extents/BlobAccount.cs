using System.Threading.RateLimiting;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Http;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;

namespace Walrus.S3.Extents;

/// <summary>The account that owns and pays for the blobs of S3, as this process's replica of the ledger sees it.</summary>
internal sealed class BlobAccount(S3Options options, LedgerReplica replica, AccountSubmitters submitters, LedgerFounding founding)
{
    private const int PageSize = 500;

    private readonly ConcurrencyLimiter _funding = Limiters.Create(1, waiting: int.MaxValue);

    public Address Address => options.Key.Account.Address;

    /// <summary>The longest lifetime that the ledger sells.</summary>
    public uint MaxEpochs => founding.Genesis.MaxEpochsAhead;

    public TimeSpan EpochDuration => TimeSpan.FromMilliseconds(founding.Genesis.EpochDurationMs);

    public Epoch Epoch => replica.Read(static machine => machine.Epoch);

    public ulong Balance => BalanceOf(Address);

    public bool WasUsed => replica.Read(machine => machine.FindAccount(Address)?.Nonce > 0);

    private LedgerPrices Prices => replica.Read(static machine => machine.Prices);

    public ulong CostPerEpoch(long units) => ulong.CreateSaturating((UInt128)units * Prices.Storage);

    /// <summary>The epochs for which the balance pays for so many units; null if they cost nothing.</summary>
    public ulong? EpochsCovered(long units) => CostPerEpoch(units) is > 0 and var cost ? Balance / cost : null;

    /// <summary>A blob object of this account.</summary>
    public BlobObject? Find(ObjectId id) => replica.Read(machine => machine.FindObject(id)) is BlobObject blob && blob.Owner == Address ? blob : null;

    /// <summary>Whether the network must keep this object's blob now.</summary>
    public bool Holds(ObjectId id) => Find(id) is { CertifiedEpoch: not null } blob && blob.End > Epoch;

    public bool IsDenied(BlobId blob) => replica.Read(machine => machine.FindBlob(blob)?.Denied is not null);

    /// <summary>All blob objects, in pages, so that the replica is never locked for long.</summary>
    public IEnumerable<BlobObject[]> ListBlobs()
    {
        ObjectId? after = null;
        while (replica.Read(machine => machine.OwnedObjects(Address, after).Take(PageSize).Select(machine.FindObject).ToArray()) is [.., { } last] page)
        {
            after = last.Id;
            yield return [.. page.OfType<BlobObject>()];
        }
    }

    /// <summary>Call it before concluding that the ledger lacks something.</summary>
    public Task CatchUpAsync(CancellationToken cancellationToken) => replica.RequireCaughtUpAsync(cancellationToken);

    /// <summary>Submits the commands as one transaction, if there are any.</summary>
    public Task SubmitAsync(IReadOnlyCollection<Command> commands, CancellationToken cancellationToken) => commands.Count == 0
        ? Task.CompletedTask
        : submitters.For(options.Key.Account).SubmitAsync(commands.Aggregate(new TransactionBuilder(), static (all, next) => all.Add(next)), cancellationToken);

    /// <summary>Refuses a store of so many units that the account cannot pay for. On a development network, it tops the account up instead.</summary>
    public async ValueTask RequireFundsAsync(long units)
    {
        UInt128 cost = (UInt128)CostPerEpoch(units) * MaxEpochs + (UInt128)units * Prices.Write;
        if (Balance >= cost)
            return;

        using RateLimitLease turn = await _funding.AcquireAsync();
        await CatchUpAsync(CancellationToken.None);
        if (Balance < cost && options.Sponsor is { } sponsor && BalanceOf(sponsor.Address) / 100 is var gift && gift >= cost)
            await submitters.For(sponsor).SubmitAsync(new TransactionBuilder().Add(new TransferWal(Address, gift)));
        if (Balance < cost)
            throw new S3Exception(403, "QuotaExceeded", $"The S3 account has {Balance} FROST, but this costs {cost}. Fund it: {FundingCommand}");
    }

    public string FundingCommand => $"walrus send-wal --to {Address} --amount 1000";

    private ulong BalanceOf(Address address) => replica.Read(machine => machine.FindAccount(address)?.Balance ?? 0);
}
