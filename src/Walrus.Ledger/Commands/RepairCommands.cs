using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Commands;

/// <summary>
/// Declares that a member is rebuilding its shards. The member earns nothing in this epoch, but does not lose its seat for a failed
/// challenge or a missing attestation. The command requires <see cref="Feature.DeclaredRepairs"/>.
/// </summary>
/// <param name="Node">The member.</param>
/// <param name="Epoch">The current epoch. A longer repair must be declared again in each epoch.</param>
[Command(124)]
internal sealed partial record DeclareRepair(ObjectId Node, Epoch Epoch) : Command
{
    internal override Feature? RequiredFeature => Feature.DeclaredRepairs;

    internal override void Execute(TransactionContext context) => RepairRules.Declare(context, this);
}
