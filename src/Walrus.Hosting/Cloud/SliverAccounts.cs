using Azure.Storage.Blobs;
using Walrus.Hosting.Options;
using Walrus.Hosting.Stores;
using Walrus.Storage.Azure.Slivers;
using Walrus.Storage.Azure.Slivers.Bundles;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Slivers;

namespace Walrus.Hosting.Cloud;

/// <summary>Opens a node's slivers in its own storage account, or else in the shared one.</summary>
internal sealed class SliverAccounts(ServerOptions options)
{
    private const string ContainerName = "walrus-slivers";

    /// <exception cref="OptionException">The node has no account, or its slivers are in another one.</exception>
    public async Task<ISliverStore> OpenAsync(string node, CancellationToken cancellationToken)
    {
        if (options.AzureSettings.FindAccount(node) is not null && options.AzureConnection is { } shared)
            await RequireMovedAsync(node, Connect(ServerOptions.AzureName, shared), cancellationToken);
        return await AzureBundleStore.OpenAsync(ContainerOf(node), node + "/", IndexFolder(options, node), cancellationToken);
    }

    /// <summary>Returns the folder of a node's index, or null if there is no data folder.</summary>
    public static string? IndexFolder(ServerOptions options, string node) => options.Data?.AzureIndex(node);

    /// <summary>
    /// Returns a node's in-use markers. They are outside the node's own prefix, so that a copy of its slivers does not appear to be in use.
    /// </summary>
    public InUseMarks MarksOf(string node) => new(ContainerOf(node), $"in-use/{node}/");

    public ILedgerBookmark CreateBookmark(string node) => new AzureLedgerBookmark(ContainerOf(node), node + "/");

    /// <summary>
    /// Verifies that the slivers were copied to the node's own account. If all nodes got empty accounts at once, none could rebuild its
    /// data.
    /// </summary>
    private async Task RequireMovedAsync(string node, BlobContainerClient shared, CancellationToken cancellationToken)
    {
        if (await AzureBundleStore.IsVisibleAsync(ContainerOf(node), node + "/", cancellationToken)
            || !await AzureBundleStore.IsVisibleAsync(shared, node + "/", cancellationToken))
            return;
        throw new OptionException(
            $"ConnectionStrings:{AzureSettings.AccountName(node)} shows no slivers of {node}, but ConnectionStrings:"
            + $"{ServerOptions.AzureName} has them. Copy {ContainerName}/{node}/ to the node's own account, and give the node access.");
    }

    private BlobContainerClient ContainerOf(string node)
    {
        string name = AzureSettings.AccountName(node);
        if (options.AzureSettings.FindAccount(node) is { } own)
            return Connect(name, own);
        return Connect(ServerOptions.AzureName, options.AzureConnection ?? throw new OptionException(
            $"--slivers azure: {node} has no storage account. Set ConnectionStrings:{name}."));
    }

    private BlobContainerClient Connect(string name, string connection)
    {
        // By default, the client waits 100 seconds for a lost response.
        BlobClientOptions settings = new();
        settings.Retry.NetworkTimeout = TimeSpan.FromSeconds(30);
        settings.Retry.Delay = TimeSpan.FromMilliseconds(200);
        return StorageFactory.Connect(name, () => options.AzureSettings.Access.Value.ConnectToBlobs(connection, settings))
            .GetBlobContainerClient(ContainerName);
    }
}
