using Walrus.Core.Identifiers;
using Walrus.Hosting.Parts;
using Walrus.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Nodes;

namespace Walrus.Hosting.Growth;

/// <summary>Signs for the treasury and for the nodes of a single server. The treasury's key is read only when it is needed.</summary>
internal sealed class ServerAccounts(ProcessParts parts, LocalNodes nodes, AccountSubmitters submitters)
{
    public Address Treasury => TreasuryAccount.Address;

    private Ed25519Account TreasuryAccount => field ??= parts.Keys!.ExistingAccount(NetworkFounder.TreasuryAccount, static _ => true);

    /// <summary>Returns the ledger's record of a node, or null if it is not registered.</summary>
    public static StorageNode? Find(LedgerMachine machine, LocalNode node) =>
        machine.Nodes().FirstOrDefault(known => known.Name == node.Name && known.Account == node.Account.Address);

    public static bool HasStake(LedgerMachine machine, LocalNode node) =>
        Find(machine, node) is { } known && StakePlan.HasStake(machine, known);

    public StakePlan PlanStakes(LedgerMachine machine) =>
        new(machine, Treasury, [.. nodes.All.Select(static node => node.Account.Address)]);

    public async Task SubmitAsync(Address sender, IEnumerable<Command> commands, CancellationToken cancellationToken)
    {
        Ed25519Account account = nodes.All.FirstOrDefault(node => node.Account.Address == sender)?.Account ?? TreasuryAccount;
        TransactionBuilder transaction = commands.Aggregate(new TransactionBuilder(), static (all, command) => all.Add(command));
        await submitters.For(account).SubmitAsync(transaction, cancellationToken);
    }
}
