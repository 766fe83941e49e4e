using System.Collections.Concurrent;
using Walrus.Client.Committees;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Client.StorageNodes;

/// <summary>
/// The clients of all storage nodes that one process talks to, made when they are first asked for. Safe for concurrent use.
/// </summary>
public sealed class StorageNodeClients
{
    private readonly IStorageNodeConnector _connector;
    private readonly RedStuffParameters _parameters;
    private readonly TimeProvider _time;
    private readonly StorageNodeClientOptions _options;
    private readonly ConcurrentDictionary<(Uri Url, string Key), StorageNodeClient> _clients = new();

    /// <summary>Clients over a connector, for a network with these parameters.</summary>
    public StorageNodeClients(
        IStorageNodeConnector connector, RedStuffParameters parameters, TimeProvider time, StorageNodeClientOptions? options = null)
    {
        _connector = connector;
        _parameters = parameters;
        _time = time;
        _options = options ?? new StorageNodeClientOptions();
    }

    /// <summary>
    /// Finds a node's latest URL and network key, so that long reads and uploads follow a change. Null if it knows no better.
    /// </summary>
    public Func<ObjectId, CommitteeMember?>? Locate { get; init; }

    /// <summary>The client of the node at this base URL, which has no network key.</summary>
    public StorageNodeClient For(Uri nodeUrl) => For(nodeUrl, networkKey: default);

    /// <summary>The client of a member of a committee. If the member has a network key, the client pins it.</summary>
    public StorageNodeClient For(CommitteeMember member)
    {
        ArgumentNullException.ThrowIfNull(member);
        CommitteeMember latest = Locate?.Invoke(member.NodeId) ?? member;
        return For(latest.Url, latest.NetworkKey);
    }

    /// <summary>
    /// The client of the node at this base URL. Unless the key is empty, it pins the key and uses TLS whatever the URL says.
    /// </summary>
    public StorageNodeClient For(Uri nodeUrl, ReadOnlyMemory<byte> networkKey) => _clients.GetOrAdd(
        (nodeUrl, Convert.ToBase64String(networkKey.Span)),
        static (node, clients) => clients.Create(node.Url, Convert.FromBase64String(node.Key)),
        this);

    /// <summary>Whether most of these nodes run in this process, so that their bytes cross no network.</summary>
    internal bool AreLocal(CommitteeSnapshot committee) =>
        2 * committee.Members.Count(node => For(node).FindInProcess() is not null) > committee.Members.Length;

    private StorageNodeClient Create(Uri nodeUrl, byte[] networkKey)
    {
        if (networkKey.Length > 0)
            nodeUrl = new UriBuilder(nodeUrl) { Scheme = Uri.UriSchemeHttps }.Uri;
        string address = nodeUrl.AbsoluteUri;
        HttpClient http = new(_connector.HandlerFor(nodeUrl, networkKey), disposeHandler: false)
        {
            // Relative paths replace what follows the last slash.
            BaseAddress = address.EndsWith('/') ? nodeUrl : new Uri(address + "/"),
            Timeout = Timeout.InfiniteTimeSpan,
        };
        return new StorageNodeClient(http, _parameters, _time, _options)
        {
            FindInProcess = () => (_connector as IInProcessNodes)?.Find(nodeUrl, networkKey),
        };
    }
}
