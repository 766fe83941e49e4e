using Walrus.Consensus.Messages;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Consensus.Voters;
using Walrus.Runtime.Consensus.Wire;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Consensus.Peers;

/// <summary>Handles the consensus requests to this process's nodes, independently of HTTP.</summary>
internal sealed class ConsensusInbox(
    ConsensusLoop loop, LoopEvents events, LocalVoters voters, TransactionPool pool, DecisionArchive decisions, LedgerReplica replica)
{
    public DecisionArchive Decisions => decisions;

    /// <summary>Returns the credential of the member that signed a request to this node, or null if the sender is not a member.</summary>
    public PeerCredential? FindMember(LocalNode node, string? header) =>
        loop.IsRunning
        && voters.OfNodes.FirstOrDefault(voter => voter.Node == node) is { } receiver
        && PeerCredential.Verify(replica.Read(static machine => machine.Network), receiver.Id.ToObjectId(), header) is { } credential
        && replica.Read(machine => IsMember(machine, credential))
            ? credential
            : null;

    /// <summary>Accepts a batch of messages, and completes when they have been handled.</summary>
    /// <exception cref="BcsException">The body is malformed or does not match the signature.</exception>
    public Task ReceiveMessagesAsync(PeerCredential member, ReadOnlySpan<byte> body)
    {
        if (!member.Covers(body))
            throw new BcsException("The body is not the one that the sender signed.");
        // Post each message as its own event, because a decision must be appended before the next message is handled.
        foreach (Message message in MessageFormat.ReadAll(body, ConsensusLimits.BatchItems))
            events.Post(new LoopEvent.Received(member.From.ToNodeId(), member.To.ToNodeId(), message));
        return events.WhenHandledAsync();
    }

    /// <summary>Accepts length-prefixed transactions that another process has forwarded.</summary>
    /// <exception cref="Walrus.Core.ProtocolException">The body is malformed.</exception>
    public void ReceiveTransactions(ReadOnlySpan<byte> body)
    {
        // Drop the transactions, because nothing empties the pool until the loop runs. The sender retries, or another member has them.
        if (!loop.IsRunning)
            return;
        BcsReader reader = new(body);
        // Decoding can cost more than verifying a signature, so skip a sender's later transactions once one of them is blocked.
        HashSet<Address> heldUp = [];
        for (int count = 0; reader.Remaining > 0; count++)
        {
            if (count == ConsensusLimits.BatchItems)
                throw new BcsException($"Expected at most {ConsensusLimits.BatchItems} transactions.");
            ReadOnlySpan<byte> bytes = reader.Bytes();
            Address sender = Transaction.ReadSender(bytes);
            if (!heldUp.Contains(sender) && !Offer(SignedTransaction.FromBytes(bytes)))
                heldUp.Add(sender);
        }
    }

    private bool Offer(SignedTransaction signed)
    {
        if (pool.IsHeldUp(signed.Transaction))
            return false;
        pool.Recognize(signed);
        if (!signed.HasValidSignature)
            throw new BcsException("A transaction has an invalid signature.");
        pool.AddForwarded(signed);
        return true;
    }

    /// <summary>
    /// Returns whether the sender is in the previous, current or next committee. All three count, because the sender may be a block ahead
    /// or behind at an epoch change.
    /// </summary>
    private static bool IsMember(LedgerMachine machine, PeerCredential sender) =>
        machine.FindNode(sender.From)?.Account == sender.Account
        && new[] { machine.CurrentCommittee, machine.NextCommittee, machine.PreviousCommittee }
            .Any(committee => committee?.Find(sender.From) is not null);
}
