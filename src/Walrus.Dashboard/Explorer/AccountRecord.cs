using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Objects;

namespace Walrus.Dashboard.Explorer;

/// <summary>An account and a page of its objects.</summary>
/// <param name="Address">The account's address.</param>
/// <param name="Balance">The balance in FROST.</param>
/// <param name="Transactions">The number of transactions that the account has sent.</param>
/// <param name="Objects">A page of the account's objects, ordered by id.</param>
/// <param name="After">The cursor for the next page, or null if this is the last page.</param>
internal sealed record AccountRecord(
    Address Address, ulong Balance, ulong Transactions, ImmutableArray<LedgerObject> Objects, ObjectId? After)
{
    /// <summary>Looks up an account, and returns null if it has no WAL and no objects. Call this under the replica's lock.</summary>
    /// <param name="after">The last object of the previous page, or null for the first page.</param>
    /// <param name="count">The page size.</param>
    public static AccountRecord? Find(LedgerMachine machine, Address address, ObjectId? after, int count)
    {
        ArgumentNullException.ThrowIfNull(machine);
        var account = machine.FindAccount(address);
        if (account is null && !machine.OwnedObjects(address).Any())
            return null;
        LedgerObject[] objects =
            [.. machine.OwnedObjects(address, after).Take(count + 1).Select(machine.FindObject).OfType<LedgerObject>()];
        return new AccountRecord(
            address, account?.Balance ?? 0, account?.Nonce ?? 0, [.. objects.Take(count)],
            objects.Length > count ? objects[count - 1].Id : null);
    }
}
