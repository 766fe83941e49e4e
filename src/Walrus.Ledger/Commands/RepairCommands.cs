using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Commands;

/// <summary>
/// A member says that it is filling its shards. It earns nothing in this epoch, and neither a failed challenge nor a missing
/// attestation costs it its seat. It needs <see cref="Feature.DeclaredRepairs"/>.
/// </summary>
/// <param name="Node">The member.</param>
/// <param name="Epoch">The current epoch. A longer repair is declared again in each epoch.</param>
[Command(124)]
public sealed partial record DeclareRepair(ObjectId Node, Epoch Epoch) : Command
{
    internal override Feature? RequiredFeature => Feature.DeclaredRepairs;

    internal override void Execute(TransactionContext context) => RepairRules.Declare(context, this);
}
