using Walrus.Core.Signatures;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>
/// Registers a storage node as a candidate. The created object's id is the node's id, and the sender becomes its account.
/// </summary>
/// <param name="Profile">The node's name, address and description.</param>
/// <param name="BlsKey">The node's signing key.</param>
/// <param name="ProofOfPossession">The key's 96-byte signature over a message of type 0 with the current epoch and the sender.</param>
/// <param name="CommissionBp">The node's share of rewards, in basis points.</param>
/// <param name="Votes">The node's initial votes.</param>
[Command(80)]
internal sealed partial record RegisterNode(
    NodeProfile Profile,
    BlsPublicKey BlsKey,
    [FixedLength(BlsSignature.Length)] ReadOnlyMemory<byte> ProofOfPossession,
    ushort CommissionBp,
    NodeVotes Votes) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => NodeRules.Register(context, this);
}

/// <summary>Changes a node's name, address and description.</summary>
/// <param name="Node">The node. The sender must be its account.</param>
/// <param name="Profile">The complete new profile.</param>
[Command(81)]
internal sealed partial record ChangeNodeProfile(ObjectArgument Node, NodeProfile Profile) : Command
{
    internal override void Execute(TransactionContext context) => NodeRules.ChangeProfile(context, this);
}

/// <summary>Sets a node's votes on prices and capacity. This command alone does not change the prices.</summary>
/// <param name="Node">The node. The sender must be its account.</param>
/// <param name="Votes">The new votes.</param>
[Command(82)]
internal sealed partial record SetNodeVotes(ObjectArgument Node, NodeVotes Votes) : Command
{
    internal override void Execute(TransactionContext context) => NodeRules.SetVotes(context, this);
}

/// <summary>Announces a node's new key, which is used starting with the next committee that is selected.</summary>
/// <param name="Node">The node. The sender must be its account.</param>
/// <param name="BlsKey">The key.</param>
/// <param name="ProofOfPossession">The key's 96-byte signature over a message of type 0 with the current epoch and the sender.</param>
[Command(83)]
internal sealed partial record SetNextBlsKey(
    ObjectArgument Node, BlsPublicKey BlsKey, [FixedLength(BlsSignature.Length)] ReadOnlyMemory<byte> ProofOfPossession) : Command
{
    internal override void Execute(TransactionContext context) => NodeRules.SetNextKey(context, this);
}

/// <summary>Changes the authority that collects a node's commission.</summary>
/// <param name="Node">The node. The sender must be its current commission receiver.</param>
/// <param name="Receiver">The new receiver.</param>
[Command(85)]
internal sealed partial record SetCommissionReceiver(ObjectArgument Node, Authority Receiver) : Command
{
    internal override void Execute(TransactionContext context) => NodeRules.SetCommissionReceiver(context, this);
}

/// <summary>Changes the authority that votes on upgrades and slashing on behalf of a node.</summary>
/// <param name="Node">The node. The sender must be its current governance authority.</param>
/// <param name="Authority">The new authority.</param>
[Command(86)]
internal sealed partial record SetGovernanceAuthority(ObjectArgument Node, Authority Authority) : Command
{
    internal override void Execute(TransactionContext context) => NodeRules.SetGovernanceAuthority(context, this);
}

/// <summary>Permanently stops a node from accepting new stake. The node leaves the committee as its stake is withdrawn.</summary>
/// <param name="Node">The node. The sender must be its account.</param>
[Command(89)]
internal sealed partial record RetireNode(ObjectArgument Node) : Command
{
    internal override void Execute(TransactionContext context) => NodeRules.Retire(context, this);
}

/// <summary>Returns an evicted node to the active set if it now has enough stake.</summary>
/// <param name="Node">The node. The sender must be its account.</param>
[Command(95)]
internal sealed partial record TryJoinActiveSet(ObjectArgument Node) : Command
{
    internal override void Execute(TransactionContext context) => NodeRules.TryJoinActiveSet(context, this);
}
