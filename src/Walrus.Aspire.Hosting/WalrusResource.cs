namespace Aspire.Hosting.ApplicationModel;

/// <summary>A Walrus network in one process: storage nodes, ledger, gateway, S3 and dashboard.</summary>
/// <param name="name">The name of the resource.</param>
/// <param name="workingDirectory">The directory that contains the server.</param>
public sealed class WalrusResource([ResourceName] string name, string workingDirectory)
    : ExecutableResource(name, "dotnet", workingDirectory), IResourceWithConnectionString
{
    /// <summary>The gateway's endpoint.</summary>
    public EndpointReference PrimaryEndpoint => field ??= new EndpointReference(this, "http");

    /// <summary>The S3 endpoint.</summary>
    public EndpointReference S3Endpoint => field ??= new EndpointReference(this, "s3");

    /// <summary>The connection string: <c>Endpoint=http://host:port</c>.</summary>
    public ReferenceExpression ConnectionStringExpression =>
        Existing ?? ReferenceExpression.Create($"Endpoint={PrimaryEndpoint.Property(EndpointProperty.Url)}");

    internal (ParameterResource AccessKey, ParameterResource SecretKey)? RootKey { get; init; }

    /// <summary>The connection string of an existing network that a deployment uses instead of this resource.</summary>
    internal ReferenceExpression? Existing { get; set; }

    internal WalrusChainResource? Chain { get; set; }

    internal List<WalrusBucketResource> Buckets { get; } = [];

    internal int Nodes { get; set; } = 10;

    internal int Shards { get; set; } = 100;

    internal string Data { get; set; } = "memory";
}
