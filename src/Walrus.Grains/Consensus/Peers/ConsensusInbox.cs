using System.Collections.Concurrent;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Ledger;

namespace Walrus.Grains.Consensus;

/// <summary>The consensus routes of this process's nodes, apart from HTTP: who may send, and how much.</summary>
internal sealed class ConsensusInbox(ConsensusLoop loop, TransactionPool pool, DecisionSync decisions, LedgerReplica replica)
{
    // An honest peer has four requests in flight, and a few more that it has abandoned.
    private const int MaxRequestsPerPeer = 8;

    private readonly ConcurrentDictionary<(ObjectId From, string To), int> _requests = [];

    public enum Outcome
    {
        Taken,
        NotMember,
        TooMany,
    }

    /// <summary>Takes a batch of messages, and returns when they are handled. That slows down a peer that floods.</summary>
    /// <exception cref="BcsException">The body is malformed, or not the one that was signed.</exception>
    public async Task<Outcome> ReceiveAsync(LocalNode node, string? header, Func<Task<ReadOnlyMemory<byte>>> readBody)
    {
        if (!loop.IsRunning
            || loop.FindId(node) is not { } to
            || PeerCredential.Verify(replica.Read(static machine => machine.Network), to.ToObjectId(), header) is not { } credential
            || !replica.Read(machine => IsMember(machine, credential)))
        {
            return Outcome.NotMember;
        }

        (ObjectId, string) link = (credential.From, node.Name);
        try
        {
            if (_requests.AddOrUpdate(link, 1, static (_, count) => count + 1) > MaxRequestsPerPeer)
                return Outcome.TooMany;
            ReadOnlyMemory<byte> body = await readBody();
            if (!credential.Covers(body.Span))
                throw new BcsException("The body is not the one that the sender signed.");
            await loop.DeliverAsync(credential.From.ToNodeId(), to, MessageFormat.ReadAll(body.Span, ConsensusLimits.BatchItems));
            return Outcome.Taken;
        }
        finally
        {
            _requests.AddOrUpdate(link, 0, static (_, count) => count - 1);
        }
    }

    /// <summary>Takes transactions that another process forwards, each with its length.</summary>
    /// <exception cref="BcsException">The body is malformed.</exception>
    public void ReceiveTransactions(ReadOnlySpan<byte> body)
    {
        // Nothing would empty the pool. The sender tries again, or another member has them.
        if (!loop.IsRunning)
            return;
        BcsReader reader = new(body);
        for (int count = 0; reader.Remaining > 0; count++)
        {
            if (count == ConsensusLimits.BatchItems || !pool.TryAddForwarded(reader.Bytes().ToArray()))
                throw new BcsException($"Expected at most {ConsensusLimits.BatchItems} transactions with valid signatures.");
        }
    }

    public Task<ReadOnlyMemory<byte>> ServeDecisionsAsync(ulong from, bool wait, CancellationToken cancellationToken) =>
        decisions.ServeAsync(from, wait, cancellationToken);

    /// <summary>Around an epoch change, the sender may be a block ahead or behind.</summary>
    private static bool IsMember(LedgerMachine machine, PeerCredential sender) =>
        machine.FindNode(sender.From)?.Account == sender.Account
        && (machine.CurrentCommittee.Find(sender.From) ?? machine.NextCommittee?.Find(sender.From) ?? machine.PreviousCommittee?.Find(
            sender.From))
            is not null;
}
