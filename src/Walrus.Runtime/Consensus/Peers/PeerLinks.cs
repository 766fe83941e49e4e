using System.Collections.Concurrent;
using System.Globalization;
using System.Net.Http.Headers;
using Microsoft.Extensions.Logging;
using Walrus.Client.Buffers;
using Walrus.Client.StorageNodes;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Consensus.Voters;
using Walrus.Runtime.Consensus.Wire;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Consensus.Peers;

/// <summary>The size limits that all nodes agree on (consensus 11).</summary>
internal static class ConsensusLimits
{
    public const int BlockBytes = 2 << 20;

    /// <summary>
    /// The maximum size of the transactions in a proposed block. The rest is reserved for the header and the length prefixes.
    /// </summary>
    public const int TransactionBytes = BlockBytes - (9 << 10);

    public const int BatchBytes = 4 << 20;
    public const int BatchItems = 256;
}

/// <summary>
/// Sends messages and transactions to nodes in other processes, and requests decisions from them. Delivery is not guaranteed.
/// </summary>
internal sealed partial class PeerLinks(
    ConsensusDependencies parts, IStorageNodeConnector shared, LedgerFounding founding, LedgerReplica replica, NetworkClock clock,
    ILogger<PeerLinks> logger)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly NetworkId _network = NetworkId.Of(founding.Genesis);
    private readonly StorageNodeClients _clients =
        new(parts.Connector ?? shared, new RedStuffParameters(founding.Genesis.Shards), clock.Underlying);

    // No lock is needed, because only the consensus loop uses this field.
    private readonly Dictionary<(NodeId? From, NodeId To, string Path), Outbox> _outboxes = [];

    private readonly ConcurrentDictionary<NodeId, bool> _unreachable = [];

    /// <summary>Returns whether the last request to a peer got no response, and nothing has been received from the peer since.</summary>
    public bool IsUnreachable(NodeId peer) => _unreachable.GetValueOrDefault(peer);

    public void RecordContact(NodeId peer) => _unreachable.TryRemove(peer, out _);

    /// <summary>
    /// Queues an item for one of a peer's routes. A sender that is a member authenticates itself, which gives it its own quota at the peer.
    /// </summary>
    public void Send(Voter? sender, NodeId to, string path, byte[] item)
    {
        if (!_outboxes.TryGetValue((sender?.Id, to, path), out Outbox? outbox))
            _outboxes[(sender?.Id, to, path)] = outbox = new Outbox(body => PostAsync(sender, to, path, body));
        outbox.Add(item);
    }

    /// <summary>
    /// Fetches unverified decisions starting at a height. The peer may wait for the first one. Returns an empty list on failure.
    /// </summary>
    public async Task<List<Decision>> FetchDecisionsAsync(
        Voter? asker, NodeId peer, ulong from, bool wait, CancellationToken cancellationToken)
    {
        string path = string.Create(CultureInfo.InvariantCulture, $"v1/consensus/decisions/{from}{(wait ? "?wait=true" : "")}");
        try
        {
            using PooledBytes body = await ChannelTo(peer).GetBytesAsync(
                path, ConsensusLimits.BatchBytes, Timeout, cancellationToken, Identify(asker, peer, PeerCredential.BodyOfFetch(from)));
            RecordContact(peer);
            return [.. MessageFormat.ReadAll(body.Memory.Span, ConsensusLimits.BatchItems).OfType<Decision>()];
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            RecordFailure(peer, ex);
            return [];
        }
    }

    private Action<HttpRequestHeaders>? Identify(Voter? sender, NodeId to, byte[] body) => sender?.Node is { } node
        ? headers => headers.TryAddWithoutValidation(
            PeerCredential.Header, PeerCredential.Create(_network, sender.Id.ToObjectId(), to.ToObjectId(), node.Account, body))
        : null;

    private async Task PostAsync(Voter? sender, NodeId to, string path, byte[] body)
    {
        try
        {
            await ChannelTo(to).SendAsync(
                HttpMethod.Post, path, new UploadContent(body), Timeout, static (_, _) => Task.FromResult(true), CancellationToken.None,
                Identify(sender, to, body));
            RecordContact(to);
        }
        // A peer controls its URL and its responses, so it can cause any exception. Important messages are resent.
        catch (Exception exception)
        {
            RecordFailure(to, exception);
        }
    }

    private void RecordFailure(NodeId peer, Exception failure)
    {
        _unreachable[peer] = failure is NodeUnreachableException;
        Log.NotReached(logger, peer.ToObjectId(), failure.Message);
    }

    private NodeChannel ChannelTo(NodeId peer)
    {
        StorageNode node = replica.Read(machine => machine.FindNode(peer.ToObjectId()))
            ?? throw new InvalidOperationException("The node is not on the ledger.");
        return _clients.For(parts.Peers.UrlOf(node.Name, node.Url), node.NetworkKey).Channel;
    }

    /// <summary>
    /// Sends items immediately, with a few requests in flight so that none waits for a round trip. Further items are batched.
    /// </summary>
    private sealed class Outbox(Func<byte[], Task> post)
    {
        private const int MaxInFlight = 4, MaxQueuedBytes = 2 * ConsensusLimits.BatchBytes, MaxQueued = 8192;

        private readonly Queue<byte[]> _queue = new();
        private int _bytes, _inFlight;

        public void Add(byte[] item)
        {
            lock (_queue)
            {
                _queue.Enqueue(item);
                for (_bytes += item.Length; _bytes > MaxQueuedBytes || _queue.Count > MaxQueued;)
                    _bytes -= _queue.Dequeue().Length;
                if (_inFlight == MaxInFlight)
                    return;
                _inFlight++;
            }

            Task.Run(DrainAsync).Ignore();
        }

        private async Task DrainAsync()
        {
            while (TakeBatch() is { } batch)
                await post(batch);
        }

        private byte[]? TakeBatch()
        {
            lock (_queue)
            {
                if (_queue.Count == 0)
                {
                    _inFlight--;
                    return null;
                }

                using MemoryStream batch = new();
                for (int items = 0; items < ConsensusLimits.BatchItems && _queue.TryPeek(out byte[]? next); items++)
                {
                    if (items > 0 && batch.Length + next.Length > ConsensusLimits.BatchBytes)
                        break;
                    batch.Write(_queue.Dequeue());
                    _bytes -= next.Length;
                }

                return batch.ToArray();
            }
        }
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Debug, "A consensus request to node {Node} failed: {Reason}")]
        public static partial void NotReached(ILogger logger, ObjectId node, string reason);
    }
}
