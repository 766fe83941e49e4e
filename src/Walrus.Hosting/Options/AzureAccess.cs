using Azure.Core;
using Azure.Data.Tables;
using Azure.Identity;
using Azure.Storage.Blobs;

namespace Walrus.Hosting.Options;

/// <summary>
/// The process's Azure identity and the clients that use it. The identity is needed if a connection string is only a URL.
/// </summary>
internal sealed class AzureAccess
{
    public Lazy<TokenCredential> Credential { get; init; } = new(static () => new DefaultAzureCredential());

    /// <summary>Configures the options of every blob client.</summary>
    public Action<ClientOptions>? Configure { get; init; }

    /// <summary>How often PostgreSQL's token is fetched. The credential caches it, and renews it minutes before it expires.</summary>
    public TimeSpan TokenInterval { get; init; } = TimeSpan.FromMinutes(1);

    public BlobServiceClient ConnectToBlobs(string connection, BlobClientOptions options)
    {
        Configure?.Invoke(options);
        return FindAddress(connection) is { } address ? new(address, Credential.Value, options) : new(connection, options);
    }

    public TableServiceClient ConnectToTables(string connection) =>
        FindAddress(connection) is { } address ? new(address, Credential.Value) : new(connection);

    private static Uri? FindAddress(string connection) =>
        Uri.TryCreate(connection, UriKind.Absolute, out Uri? address) && address.Scheme is "http" or "https" ? address : null;
}
