using System.Collections.Concurrent;
using Walrus.Client.Committees;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Signatures;

namespace Walrus.Client.StorageNodes;

/// <summary>
/// Creates and caches a client for each storage node that the process uses. This class is thread-safe.
/// </summary>
internal sealed class StorageNodeClients
{
    private readonly IStorageNodeConnector _connector;
    private readonly RedStuffParameters _parameters;
    private readonly TimeProvider _time;
    private readonly StorageNodeClientOptions _options;
    private readonly ConcurrentDictionary<(Uri Url, string Key), StorageNodeClient> _clients = new();

    /// <summary>Creates the clients for a network with these parameters, using the given connector.</summary>
    public StorageNodeClients(
        IStorageNodeConnector connector, RedStuffParameters parameters, TimeProvider time, StorageNodeClientOptions? options = null)
    {
        _connector = connector;
        _parameters = parameters;
        _time = time;
        _options = options ?? new StorageNodeClientOptions();
    }

    /// <summary>
    /// Finds a node's latest URL and network key, so that long reads and uploads follow a change. It returns null if there is no update.
    /// </summary>
    public Func<ObjectId, CommitteeMember?>? Locate { get; init; }

    /// <summary>Finds the secret key of a node in this cluster by its name and public key. It returns null for any other node.</summary>
    public Func<string, BlsPublicKey, BlsSecretKey?>? FindClusterKey { get; init; }

    /// <summary>Gets the client for a node that has no network key.</summary>
    public StorageNodeClient For(Uri nodeUrl) => For(nodeUrl, networkKey: default);

    /// <summary>Gets the client for a committee member. If the member has a network key, the client pins it.</summary>
    public StorageNodeClient For(CommitteeMember member)
    {
        ArgumentNullException.ThrowIfNull(member);
        CommitteeMember latest = Locate?.Invoke(member.NodeId) ?? member;
        return For(latest.Url, latest.NetworkKey);
    }

    /// <summary>
    /// Gets the client for the node at this base URL. Unless the key is empty, the client pins it and uses TLS regardless of the URL's
    /// scheme.
    /// </summary>
    public StorageNodeClient For(Uri nodeUrl, ReadOnlyMemory<byte> networkKey) => _clients.GetOrAdd(
        (nodeUrl, Convert.ToBase64String(networkKey.Span)),
        static (node, clients) => clients.Create(node.Url, Convert.FromBase64String(node.Key)),
        this);

    /// <summary>Whether most of these nodes run in this process, so that transfers do not use the network.</summary>
    internal bool AreLocal(CommitteeSnapshot committee) =>
        2 * committee.Members.Count(node => For(node).FindInProcess() is not null) > committee.Members.Length;

    /// <summary>
    /// Returns each member's signing key, or null if this process may not sign for it. It may for its own nodes, and for those of its
    /// cluster that it reaches over pinned TLS.
    /// </summary>
    internal BlsSecretKey?[] FindKeys(CommitteeSnapshot committee)
    {
        return [.. committee.Members.Zip(committee.Certifying.Members, (member, listed) => FindKey(member, listed.Key))];

        BlsSecretKey? FindKey(CommitteeMember member, BlsPublicKey listed)
        {
            StorageNodeClient client = For(member);
            if (client.FindInProcess()?.FindKey(committee.Certifying) is { } own)
                return own.PublicKey == listed ? own : null;
            return client is { IsPinned: true, Bundles.TakesShares: true } ? FindClusterKey?.Invoke(member.Name, listed) : null;
        }
    }

    private StorageNodeClient Create(Uri nodeUrl, byte[] networkKey)
    {
        if (networkKey.Length > 0)
            nodeUrl = new UriBuilder(nodeUrl) { Scheme = Uri.UriSchemeHttps }.Uri;
        string address = nodeUrl.AbsoluteUri;
        HttpClient http = new(_connector.HandlerFor(nodeUrl, networkKey), disposeHandler: false)
        {
            // The base address needs a trailing slash, because relative paths replace the last segment.
            BaseAddress = address.EndsWith('/') ? nodeUrl : new Uri(address + "/"),
            Timeout = Timeout.InfiniteTimeSpan,
        };
        return new StorageNodeClient(http, _parameters, _time, _options)
        {
            FindInProcess = () => (_connector as IInProcessNodes)?.Find(nodeUrl, networkKey),
            IsPinned = networkKey.Length > 0,
        };
    }
}
