using Walrus.Core.Identifiers;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Casts a committee member's vote for a code upgrade.</summary>
/// <param name="Node">The node. The sender must hold its governance authority.</param>
/// <param name="Digest">The digest of the code.</param>
[Command(110)]
internal sealed partial record VoteUpgrade(ObjectId Node, Bytes32 Digest) : Command
{
    internal override void Execute(TransactionContext context) => UpgradeRules.Vote(context, this);
}

/// <summary>Authorizes a code upgrade that a quorum voted for in this epoch.</summary>
/// <param name="Digest">The digest of the code.</param>
[Command(111)]
internal sealed partial record AuthorizeUpgrade(Bytes32 Digest) : Command
{
    internal override void Execute(TransactionContext context) => UpgradeRules.Authorize(context, this);
}

/// <summary>Records an authorized code upgrade as published. Its package id is derived from the digest and version.</summary>
/// <param name="Digest">The digest of the code.</param>
[Command(112)]
internal sealed partial record CommitUpgrade(Bytes32 Digest) : Command
{
    internal override void Execute(TransactionContext context) => UpgradeRules.Commit(context, this);
}

/// <summary>Migrates the state to the version of the committed code.</summary>
[Command(113)]
internal sealed partial record MigrateUpgrade : Command
{
    internal override void Execute(TransactionContext context) => UpgradeRules.Migrate(context);
}

/// <summary>Authorizes a code upgrade without a vote, using the emergency upgrade capability.</summary>
/// <param name="Capability">The emergency upgrade capability, which the sender must own.</param>
/// <param name="Digest">The digest of the code.</param>
[Command(114)]
internal sealed partial record EmergencyUpgrade(ObjectArgument Capability, Bytes32 Digest) : Command
{
    internal override void Execute(TransactionContext context) => UpgradeRules.Emergency(context, this);
}

/// <summary>Removes the votes for a code upgrade that can no longer be authorized.</summary>
/// <param name="Digest">The digest of the code.</param>
[Command(115)]
internal sealed partial record CleanUpUpgrade(Bytes32 Digest) : Command
{
    internal override void Execute(TransactionContext context) => UpgradeRules.CleanUp(context, this);
}

/// <summary>Permanently destroys a capability.</summary>
/// <param name="Capability">The capability, which the sender must own.</param>
[Command(116)]
internal sealed partial record BurnCapability(ObjectArgument Capability) : Command
{
    internal override void Execute(TransactionContext context) => UpgradeRules.BurnCapability(context, this);
}
