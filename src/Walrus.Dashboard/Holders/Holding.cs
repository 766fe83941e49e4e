using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Explorer;
using Walrus.Ledger;
using Walrus.Ledger.Objects;
using Walrus.Runtime.Operations.Holders;

namespace Walrus.Dashboard.Holders;

/// <summary>One page of an account's objects, with the earnings of the stakes among them.</summary>
internal sealed record Holding(AccountRecord Account, StakeBody[] Stakes)
{
    public IEnumerable<BlobObject> Files => Account.Objects.OfType<BlobObject>();

    public ulong Worth => Stakes.Aggregate(0UL, static (sum, stake) => sum + stake.Worth.Value);

    public ulong Earned => Stakes.Aggregate(0UL, static (sum, stake) => sum + stake.Earned());

    /// <summary>Reads only the account's own objects. Call this under the replica's lock.</summary>
    public static Holding Read(LedgerMachine machine, StakeBook book, Address address, ObjectId? after, int count)
    {
        AccountRecord account =
            AccountRecord.Find(machine, address, after, count) ?? new(address, Balance: 0, Transactions: 0, Objects: [], After: null);
        StakeBody[] stakes = book.Describe(machine, account.Objects.OfType<StakedWal>().Select(static stake => stake.Id));
        return new Holding(account, [.. stakes.OrderBy(static stake => stake.ActivationEpoch)]);
    }
}
