using Walrus.Consensus.Committees;
using Walrus.Core.Bcs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Consensus.Voters;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Pool;

namespace Walrus.Runtime.Consensus.Peers;

/// <summary>
/// Sends this operator's transactions to the proposer, and to all members if they are late or urgent (consensus 12). It also relays other
/// members' challenge steps, because this node will not vote for a block that omits them.
/// </summary>
internal sealed class TransactionForwarder(TransactionPool pool, LocalVoters voters, IConsensusIo io, NetworkClock clock)
{
    private static readonly TimeSpan RelayAfter = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan BroadcastAfter = TimeSpan.FromMilliseconds(500), BroadcastEvery = TimeSpan.FromSeconds(2);

    private readonly TimeProvider _time = clock.Underlying;

    public void SendDue(ValidatorSet committee)
    {
        Voter? sender = voters.Members.FirstOrDefault();
        NodeId proposer = (sender ?? voters.Observer).Validator!.Status.Proposer;
        foreach ((SignedTransaction signed, bool toAll) in pool.Read(accounts => TakeDue(accounts, proposer)))
        {
            byte[] framed = Frame(signed);
            IEnumerable<NodeId> receivers = toAll ? committee.Members.Select(static member => member.Id) : [proposer];
            foreach (NodeId to in receivers.Where(member => voters.Find(member) is null))
                io.SendTransaction(sender, to, framed);
        }
    }

    /// <summary>Serializes a transaction with a length prefix for sending.</summary>
    public static byte[] Frame(SignedTransaction signed)
    {
        BcsWriter writer = new(signed.Length + 4);
        writer.Uleb((uint)signed.Length);
        signed.Write(writer);
        return writer.ToArray();
    }

    private List<(SignedTransaction, bool ToAll)> TakeDue(IEnumerable<IEnumerable<PoolEntry>> accounts, NodeId proposer)
    {
        List<(SignedTransaction, bool)> due = [];
        long now = _time.GetTimestamp();
        foreach (PoolEntry entry in accounts.SelectMany(static ready => ready))
        {
            bool isOwn = entry.Reply is not null;
            if (!isOwn && !(entry.IsChallengeStep && _time.GetElapsedTime(entry.Arrived, now) >= RelayAfter))
                continue;
            entry.LeftAt ??= now;
            bool toAll = isOwn && IsDueForAll(entry, now);
            if (toAll || entry.SentTo != proposer)
                due.Add((entry.Signed, toAll));
            entry.SentTo = proposer;
            entry.BroadcastAt = toAll ? now : entry.BroadcastAt;
        }

        return due;
    }

    /// <summary>
    /// Returns whether to broadcast the transaction now. Any process may open a challenge, so blocks are not required to include that
    /// command, but it is as urgent as a member's step.
    /// </summary>
    private bool IsDueForAll(PoolEntry entry, long now) => entry.BroadcastAt is { } last
        ? _time.GetElapsedTime(last, now) >= BroadcastEvery
        : entry.IsChallengeStep || entry.Signed.Transaction.Commands is [OpenChallenge]
            || _time.GetElapsedTime(entry.LeftAt!.Value, now) >= BroadcastAfter;
}
