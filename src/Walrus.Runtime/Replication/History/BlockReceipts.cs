using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Transactions;

namespace Walrus.Runtime.Replication.History;

/// <summary>The outcomes of one block, as the <see cref="ReceiptLog"/> stores them.</summary>
/// <param name="Hash">The block's hash.</param>
/// <param name="EarlierDecision">The height of the last earlier block that decided a proposal, or 0 if none is known.</param>
internal sealed record BlockReceipts(Bytes32 Hash, ulong EarlierDecision, TransactionReceipt[] Transactions, DecidedProposal[] Proposals)
    : IBcs<BlockReceipts>
{
    public void Write(BcsWriter writer)
    {
        writer.Bytes32(Hash);
        writer.U64(EarlierDecision);
        writer.Vector<TransactionReceipt>(Transactions);
        writer.Vector<DecidedProposal>(Proposals);
    }

    public static BlockReceipts Read(ref BcsReader reader) =>
        new(reader.Bytes32(), reader.U64(), reader.Vector<TransactionReceipt>(), reader.Vector<DecidedProposal>());
}

/// <summary>The part of a transaction's effects that is kept after it has expired.</summary>
internal sealed record TransactionReceipt(TransactionDigest Digest, TransactionStatus Status, TransactionCost Cost)
    : IBcs<TransactionReceipt>
{
    public static TransactionReceipt Of(TransactionEffects effects) => new(effects.Digest, effects.Status, effects.Cost);

    public void Write(BcsWriter writer)
    {
        writer.Value(Digest);
        writer.Value(Status);
        writer.Value(Cost);
    }

    public static TransactionReceipt Read(ref BcsReader reader) =>
        new(reader.Value<TransactionDigest>(), reader.Value<TransactionStatus>(), reader.Value<TransactionCost>());
}
