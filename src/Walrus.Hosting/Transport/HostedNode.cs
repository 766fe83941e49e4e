using System.Net;
using Walrus.Core.Signatures;
using Walrus.Runtime.Nodes;

namespace Walrus.Hosting.Transport;

/// <summary>A storage node of this process, with its endpoint.</summary>
/// <param name="Node">The node.</param>
/// <param name="Endpoint">Address and port of its listener.</param>
internal sealed record HostedNode(LocalNode Node, IPEndPoint Endpoint)
{
    /// <summary>Whether the node's URL was configured for this start, in which case the ledger must be updated to match.</summary>
    public bool IsUrlGiven { get; init; }

    /// <summary>The key of the node's TLS certificate, or null if the node does not use TLS.</summary>
    internal NetworkKey? NetworkKey { get; init; }

    /// <summary>Whether the operator has explicitly turned TLS off. Merely omitting the option must not remove the key.</summary>
    internal bool RemovesNetworkKey { get; init; }

    /// <summary>Returns the URL with its scheme set to https or http, keeping the port.</summary>
    internal static Uri WithScheme(Uri url, bool tls) => new UriBuilder(url) { Scheme = tls ? Uri.UriSchemeHttps : Uri.UriSchemeHttp }.Uri;
}
