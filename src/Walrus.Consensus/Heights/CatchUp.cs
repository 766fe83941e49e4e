using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;

namespace Walrus.Consensus.Heights;

/// <summary>Requests missed decisions from peers, and limits how often this node responds to such requests (consensus 8).</summary>
internal sealed class CatchUp(NodeId self, List<Output> outputs)
{
    public const int BatchSize = 16, MaxStrangers = 256;

    // These two collections record the decisions and proposals sent to each peer. They are cleared on every timer tick.
    private readonly Dictionary<NodeId, ulong> _sentUpTo = [];
    private readonly HashSet<NodeId> _sentProposal = [];
    private NodeId? _peerAhead;
    private bool _askedSinceTick;
    private ulong _batchEnd;
    private int _nextMember;

    /// <summary>
    /// Records that a peer sent a message for a later height. It is normal for a peer to be one height ahead, because the commit
    /// certificate may still be in transit.
    /// </summary>
    public void OnPeerAhead(NodeId peer, ulong peerHeight, ulong height)
    {
        _peerAhead = peer;
        if (peerHeight > height + 1 && !_askedSinceTick)
            Ask(peer, height);
    }

    /// <summary>Requests the next batch when the last decision of a full batch arrives.</summary>
    public void OnDecisionFrom(NodeId peer, ulong height)
    {
        if (height + 1 == _batchEnd)
            Ask(peer, _batchEnd);
    }

    public void OnTick(HeightContext context, bool mayBeBehind)
    {
        _sentUpTo.Clear();
        _sentProposal.Clear();
        NodeId? ahead = _peerAhead;
        (_peerAhead, _askedSinceTick) = (null, false);
        if (!mayBeBehind)
            return;

        // A peer can lie about its height, so the members are also queried round-robin. Each node starts with a different member.
        ValidatorSet validators = context.Validators;
        _nextMember = (_nextMember + 1) % validators.Count;
        NodeId member = validators.Members[(Math.Max(0, validators.PositionOf(self)) + _nextMember) % validators.Count].Id;
        if (member != self && member != ahead)
            Ask(member, context.Height);
        if (ahead is { } peer)
            Ask(peer, context.Height);
        _askedSinceTick = false;
    }

    /// <summary>
    /// Responds to a peer's request for decisions or a proposal. Between two timer ticks, a peer is sent each decision at most once, and no
    /// more than one proposal.
    /// </summary>
    public void Answer(NodeId peer, Request request, HeightRunner runner)
    {
        (ulong height, ValidatorSet validators) = (runner.Context.Height, runner.Context.Validators);
        bool isMember = validators.PositionOf(peer) >= 0;
        if (request.Height == height)
        {
            if (isMember && runner.FindProposal(request.Round) is { } proposal && _sentProposal.Add(peer))
                outputs.Add(new Output.Send(peer, proposal));
        }
        else if (_sentUpTo.TryGetValue(peer, out ulong sent) ? request.Height >= sent : isMember || _sentUpTo.Count < MaxStrangers)
        {
            ulong count = Math.Min(BatchSize, height - request.Height);
            _sentUpTo[peer] = request.Height + count;
            outputs.Add(new Output.SendDecisions(peer, request.Height, (int)count));
        }
    }

    private void Ask(NodeId peer, ulong height)
    {
        (_askedSinceTick, _batchEnd) = (true, height + BatchSize);
        outputs.Add(new Output.Send(peer, new Request(height, Request.DecisionsOnly)));
    }
}
