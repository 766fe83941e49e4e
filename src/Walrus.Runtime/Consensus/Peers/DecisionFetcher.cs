using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Runtime.Consensus.Voters;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Runtime.Consensus.Peers;

/// <summary>
/// Fetches missing decisions from a few peers at a time (consensus 8). Peers that claim a later height are tried first. A peer that then
/// fails to deliver is deprioritized for a minute, and such peers never get all the slots. Only the consensus loop calls this class.
/// </summary>
internal sealed class DecisionFetcher(IConsensusIo io, LocalVoters voters, NetworkClock clock)
{
    private const int Slots = 4, SlotsForDoubted = 2;
    private static readonly TimeSpan Doubt = TimeSpan.FromMinutes(1);

    private readonly TimeProvider _time = clock.Underlying;
    private readonly List<NodeId> _waiting = [];
    private readonly List<Fetch> _running = [];
    private readonly Dictionary<NodeId, ulong> _claims = [];
    private readonly Dictionary<NodeId, long> _failedAt = [];
    private volatile bool _isBehind;

    /// <summary>Whether a peer has just proved that this process is many blocks behind. This property is thread-safe.</summary>
    public bool IsBehind => _isBehind;

    /// <summary>Records that a peer claims to be at this height, and therefore to have all earlier decisions.</summary>
    public void RecordClaim(NodeId peer, ulong height) => _claims[peer] = height;

    public void Request(NodeId peer, ulong height)
    {
        if (!_waiting.Contains(peer) && !_running.Exists(fetch => fetch.Peer == peer))
            _waiting.Add(peer);
        StartWaiting(height);
    }

    public void Arrive(NodeId peer, List<Decision> decisions)
    {
        Fetch fetch = _running.Single(each => each.Peer == peer);
        fetch.Decisions = decisions;
        if (fetch.IsClaimed && !decisions.Exists(decision => decision.Height == fetch.From))
            _failedAt[peer] = _time.GetTimestamp();
    }

    /// <summary>
    /// Passes the fetched decisions for this height to <paramref name="verify"/> until one is accepted. Ends each fetch that has no more
    /// usable decisions.
    /// </summary>
    public void Continue(ulong height, Func<NodeId, Decision, bool> verify)
    {
        foreach (Fetch fetch in _running.FindAll(static each => each.Decisions is not null))
        {
            Decision? next = fetch.Decisions!.Find(decision => decision.Height == height);
            if (next is not null && verify(fetch.Peer, next))
            {
                fetch.Applied++;
                fetch.ProvesLag |= fetch.Applied > 1 && fetch.Decisions.Count == DecisionArchive.BatchSize;
                _failedAt.Remove(fetch.Peer);
                break;
            }

            if (next is not null)
                _failedAt[fetch.Peer] = _time.GetTimestamp();
            End(fetch, height, isValid: next is null);
        }

        _isBehind = _running.Exists(static fetch => fetch.ProvesLag);
        StartWaiting(height);
    }

    /// <summary>
    /// Ends a fetch, and queries the same peer again if it delivered new blocks. If several peers have the same blocks, only the fastest
    /// peer delivers new ones. A process without a committee member receives no votes, so it keeps polling for blocks.
    /// </summary>
    private void End(Fetch fetch, ulong height, bool isValid)
    {
        _running.Remove(fetch);
        if (!isValid || fetch.Applied == 0 || (fetch.Decisions!.Count == 1 && voters.Members.Any()))
            return;
        // Also check how far the height advanced, because a faulty peer can pad a few decisions to look like a full batch.
        bool wasFull = fetch.Decisions.Count == DecisionArchive.BatchSize && height >= fetch.From + DecisionArchive.BatchSize;
        // Queue this peer behind the waiting peers, so that slow peers cannot occupy all the slots.
        if (_waiting.Exists(peer => !IsDoubted(peer)))
            _waiting.Add(fetch.Peer);
        else
            Start(fetch.Peer, height).ProvesLag = fetch.ProvesLag && wasFull;
    }

    private void StartWaiting(ulong height)
    {
        while (_waiting.Count > 0 && _running.Count < Slots)
        {
            NodeId peer = _waiting.MinBy(each => (IsDoubted(each), _claims.GetValueOrDefault(each) <= height));
            if (IsDoubted(peer) && _running.Count(fetch => IsDoubted(fetch.Peer)) >= SlotsForDoubted)
                return;
            _waiting.Remove(peer);
            Start(peer, height);
        }
    }

    private Fetch Start(NodeId peer, ulong height)
    {
        _claims.Remove(peer, out ulong claim);
        Fetch fetch = new(peer, height, isClaimed: claim > height);
        _running.Add(fetch);
        Voter? member = voters.Members.FirstOrDefault();
        io.Fetch(member, peer, height, wait: member is null);
        return fetch;
    }

    private bool IsDoubted(NodeId peer) => _failedAt.TryGetValue(peer, out long at) && _time.GetElapsedTime(at) < Doubt;

    private sealed class Fetch(NodeId peer, ulong from, bool isClaimed)
    {
        public NodeId Peer => peer;

        public ulong From => from;

        public bool IsClaimed => isClaimed;

        /// <summary>The fetched decisions, or null until the response arrives.</summary>
        public List<Decision>? Decisions { get; set; }

        public int Applied { get; set; }

        public bool ProvesLag { get; set; }
    }
}
