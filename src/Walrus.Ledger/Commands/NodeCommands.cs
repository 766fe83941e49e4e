using Walrus.Core.Signatures;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Registers a candidate, whose id is that of the object created; the sender becomes its account.</summary>
/// <param name="Profile">What it is called and where it is reached.</param>
/// <param name="BlsKey">The key it signs with.</param>
/// <param name="ProofOfPossession">96-byte signature by the key over message type 0 of the current epoch and the sender.</param>
/// <param name="CommissionBp">Its share of rewards, in basis points.</param>
/// <param name="Votes">Its first votes.</param>
[Command(80)]
public sealed partial record RegisterNode(
    NodeProfile Profile,
    BlsPublicKey BlsKey,
    [FixedLength(BlsSignature.Length)] ReadOnlyMemory<byte> ProofOfPossession,
    ushort CommissionBp,
    NodeVotes Votes) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => NodeRules.Register(context, this);
}

/// <summary>Changes what a node is called, where it is reached and what it tells.</summary>
/// <param name="Node">The node; the sender is its account.</param>
/// <param name="Profile">The whole new profile.</param>
[Command(81)]
public sealed partial record ChangeNodeProfile(ObjectArgument Node, NodeProfile Profile) : Command
{
    internal override void Execute(TransactionContext context) => NodeRules.ChangeProfile(context, this);
}

/// <summary>Sets the standing votes of a node; prices do not change by that alone.</summary>
/// <param name="Node">The node; the sender is its account.</param>
/// <param name="Votes">The votes from now on.</param>
[Command(82)]
public sealed partial record SetNodeVotes(ObjectArgument Node, NodeVotes Votes) : Command
{
    internal override void Execute(TransactionContext context) => NodeRules.SetVotes(context, this);
}

/// <summary>Announces the key of a node from the next committee on that is chosen with it.</summary>
/// <param name="Node">The node; the sender is its account.</param>
/// <param name="BlsKey">The key.</param>
/// <param name="ProofOfPossession">96-byte signature by the key over message type 0 of the current epoch and the sender.</param>
[Command(83)]
public sealed partial record SetNextBlsKey(
    ObjectArgument Node, BlsPublicKey BlsKey, [FixedLength(BlsSignature.Length)] ReadOnlyMemory<byte> ProofOfPossession) : Command
{
    internal override void Execute(TransactionContext context) => NodeRules.SetNextKey(context, this);
}

/// <summary>Passes on who collects the commission of a node.</summary>
/// <param name="Node">The node; the sender is the present receiver.</param>
/// <param name="Receiver">Who collects from now on.</param>
[Command(85)]
public sealed partial record SetCommissionReceiver(ObjectArgument Node, Authority Receiver) : Command
{
    internal override void Execute(TransactionContext context) => NodeRules.SetCommissionReceiver(context, this);
}

/// <summary>Passes on who votes for a node on upgrades and slashing.</summary>
/// <param name="Node">The node; the sender is the present authority.</param>
/// <param name="Authority">Who votes from now on.</param>
[Command(86)]
public sealed partial record SetGovernanceAuthority(ObjectArgument Node, Authority Authority) : Command
{
    internal override void Execute(TransactionContext context) => NodeRules.SetGovernanceAuthority(context, this);
}

/// <summary>Stops new stake with a node for good; it leaves the committee as its stake leaves.</summary>
/// <param name="Node">The node; the sender is its account.</param>
[Command(89)]
public sealed partial record RetireNode(ObjectArgument Node) : Command
{
    internal override void Execute(TransactionContext context) => NodeRules.Retire(context, this);
}

/// <summary>Makes a node a candidate again that was crowded out, if its stake suffices by now.</summary>
/// <param name="Node">The node; the sender is its account.</param>
[Command(95)]
public sealed partial record TryJoinActiveSet(ObjectArgument Node) : Command
{
    internal override void Execute(TransactionContext context) => NodeRules.TryJoinActiveSet(context, this);
}
