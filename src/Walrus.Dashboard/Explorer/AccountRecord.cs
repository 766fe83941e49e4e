using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Objects;

namespace Walrus.Dashboard.Explorer;

/// <summary>An account with a page of what it owns.</summary>
/// <param name="Address">Its address.</param>
/// <param name="Balance">FROST.</param>
/// <param name="Transactions">How many transactions it has sent.</param>
/// <param name="Objects">A page of its objects, by id.</param>
/// <param name="After">Where the next page begins; null when this is the last.</param>
public sealed record AccountRecord(
    Address Address, ulong Balance, ulong Transactions, ImmutableArray<LedgerObject> Objects, ObjectId? After)
{
    /// <summary>Looks an account up; null when nothing was ever sent to it. Called under the replica's lock.</summary>
    /// <param name="machine">The ledger.</param>
    /// <param name="address">The account.</param>
    /// <param name="after">The last object of the page before; null for the first page.</param>
    /// <param name="count">Objects on a page.</param>
    public static AccountRecord? Find(LedgerMachine machine, Address address, ObjectId? after, int count)
    {
        ArgumentNullException.ThrowIfNull(machine);
        if (machine.FindAccount(address) is not { } account)
            return null;
        LedgerObject[] objects =
            [.. machine.OwnedObjects(address, after).Take(count + 1).Select(machine.FindObject).OfType<LedgerObject>()];
        return new AccountRecord(
            address, account.Balance, account.Nonce, [.. objects.Take(count)], objects.Length > count ? objects[count - 1].Id : null);
    }
}
