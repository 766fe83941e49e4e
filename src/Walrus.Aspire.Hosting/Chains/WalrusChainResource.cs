namespace Aspire.Hosting.ApplicationModel;

/// <summary>A local Ethereum chain with a network's light client and escrow on it.</summary>
public sealed class WalrusChainResource : ExecutableResource, IResourceWithConnectionString
{
    // The last two of anvil's well-known accounts. The others are left to the application.
    internal const string KeeperKey = "0xdbda1821b80551c9d65939329250298aa3472ba22feea921c0cf5d620ea67b97";
    internal const string DeployerKey = "0x2a871d0798f97d79848a013d4936a73bf4cc922c825d33c1cf7073dff6d409c6";
    internal const string Deployer = "0xa0Ee7A142d267C1f36714E4a8F75612F20a79720";

    // The addresses that the deployer's first two transactions create. This lets the keeper be configured before the escrow exists.
    internal const string LightClient = "0x700b6A60ce7EaaEA56F065753d8dcB9653dbAD35";
    internal const string Escrow = "0xA15BB66138824a1c7167f5E85b957d04Dd34E468";

    internal const string ChainId = "31337";

    internal WalrusChainResource(string name, string anvil, string workingDirectory, WalrusResource network)
        : base(name, anvil, workingDirectory) => Network = network;

    /// <summary>The connection string: <c>Endpoint=http://127.0.0.1:port;ChainId=31337;LightClient=0x…;Escrow=0x…</c>.</summary>
    public ReferenceExpression ConnectionStringExpression =>
        Existing ?? ReferenceExpression.Create($"Endpoint={Url};ChainId={ChainId};LightClient={LightClient};Escrow={Escrow}");

    /// <summary>The connection string of an existing chain that a deployment uses instead of this resource.</summary>
    internal ReferenceExpression? Existing { get; set; }

    internal WalrusResource Network { get; }

    internal EndpointReference Endpoint => field ??= new EndpointReference(this, "http");

    internal ReferenceExpression Url => ReferenceExpression.Create($"http://127.0.0.1:{Endpoint.Property(EndpointProperty.Port)}");
}
