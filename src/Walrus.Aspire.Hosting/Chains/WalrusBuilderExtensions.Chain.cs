using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;

namespace Aspire.Hosting;

// Methods that add a local Ethereum chain to a network.
public static partial class WalrusBuilderExtensions
{
    /// <summary>The keeper charges 0.001 ETH for one WAL.</summary>
    private const string KeeperPrices = "native=1000000000000000";

    /// <summary>
    /// Adds a local Ethereum chain, deploys the light client and the escrow on it, and enables the network's keeper. <c>WaitFor</c> waits
    /// for all three steps. The chain's clock follows the network's clock. A published application requires a connection string instead.
    /// </summary>
    /// <param name="builder">The network.</param>
    /// <param name="name">The name of the resource and of its connection string.</param>
    /// <param name="port">The chain's port, or null to use a free port.</param>
    /// <exception cref="DistributedApplicationException">Foundry's anvil is not installed.</exception>
    /// <example><code>
    /// var chain = builder.AddWalrus("storage").AddAnvil("chain");
    /// builder.AddProject&lt;Projects.Shop&gt;("shop").WithReference(chain).WaitFor(chain);
    /// </code></example>
    public static IResourceBuilder<WalrusChainResource> AddAnvil(
        this IResourceBuilder<WalrusResource> builder, [ResourceName] string name, int? port = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        IDistributedApplicationBuilder application = builder.ApplicationBuilder;
        if (builder.Resource.Chain is { } first)
            throw new InvalidOperationException($"A network has one chain, and '{builder.Resource.Name}' has '{first.Name}' already.");

        bool isPublished = application.ExecutionContext.IsPublishMode;
        string anvil = isPublished ? "anvil" : AnvilProgram.Find(application.AppHostDirectory, application.Configuration);
        IResourceBuilder<WalrusChainResource> chain = application
            .AddResource(new WalrusChainResource(name, anvil, application.AppHostDirectory, builder.Resource))
            .WithHttpEndpoint(port, port, isProxied: false);
        builder.Resource.Chain = chain.Resource;
        if (isPublished)
            chain.Resource.Existing = PublishedNetwork.AsConnectionString(application, chain.Resource);
        else
            Connect(builder, chain);
        return chain;
    }

    private static void Connect(IResourceBuilder<WalrusResource> network, IResourceBuilder<WalrusChainResource> chain)
    {
        ChainFiles files = new(network.Resource);
        ChainDriver driver = new(chain.Resource, files, FindServer(network.ApplicationBuilder));
        string check = $"{chain.Resource.Name}_contracts";
        network.ApplicationBuilder.Services.AddHealthChecks().AddCheck(check, driver);
        chain.WithArgs("--host", "127.0.0.1", "--port", chain.Resource.Endpoint.Property(EndpointProperty.Port))
            .WithArgs("--chain-id", WalrusChainResource.ChainId, "--hardfork", "osaka", "--enable-tx-gas-limit")
            // Make every block final immediately.
            .WithArgs("--slots-in-an-epoch", "0")
            // Otherwise anvil would log each of the keeper's polling requests.
            .WithArgs("--quiet")
            .WithArgs("--state-interval", "10", "--state")
            .WithArgs(context => context.Args.Add(files.PrepareState()))
            .WithHealthCheck(check)
            .WithParentRelationship(network)
            .OnBeforeResourceStarted((_, _, _) => driver.ChainStartsAsync())
            .OnInitializeResource((_, initialized, cancellationToken) => driver.RunAsync(initialized.Logger, cancellationToken));
        network.WithEnvironment("Walrus__EvmChain", chain.Resource.Url)
            .WithEnvironment("Walrus__EvmEscrow", WalrusChainResource.Escrow)
            .WithEnvironment("Walrus__EvmTokens", KeeperPrices)
            .WithEnvironment("Walrus__EvmPoll", "500ms")
            .WithEnvironment("Walrus__EvmKey", () => files.WriteKey("keeper", WalrusChainResource.KeeperKey))
            .OnBeforeResourceStarted((_, _, _) => driver.NetworkStartsAsync());
    }
}
