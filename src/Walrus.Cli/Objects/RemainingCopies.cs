using Walrus.Cli.Information;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Objects;

/// <summary>
/// Queries the storage nodes for the status of a deleted blob. They keep the blob as long as any blob object refers to it.
/// </summary>
internal sealed class RemainingCopies(NetworkDetails network, CommandConsole console) : IDisposable
{
    private const int MaxAttempts = 10;
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly NodeConnections _nodes = new(console, network.Info, NodeTimeout);

    /// <summary>Whether the nodes still store the blob.</summary>
    public static bool IsStored(BlobStatus? status) =>
        status is BlobStatus.Permanent { IsCertified: true } or BlobStatus.Deletable { DeletableCounts.Certified: > 0 };

    /// <summary>Gets a blob's status, or null if too few nodes agree.</summary>
    public Task<BlobStatus?> QueryAsync(BlobId blob, CancellationToken cancellationToken) =>
        new BlobStatusSurvey(_nodes.Clients, Gateway.ParametersOf(network.Info)).AskAsync(network.Info.Members, blob, cancellationToken);

    /// <summary>
    /// Gets the status after a deletion. This polls briefly, because the nodes learn of the deletion slightly later than the account.
    /// </summary>
    public async Task<BlobStatus?> QueryAfterAsync(BlobId blob, BlobStatus? before, CancellationToken cancellationToken)
    {
        BlobStatus? after = await QueryAsync(blob, cancellationToken);
        for (int asked = 1; before is not null && after == before && asked < MaxAttempts; asked++)
        {
            await Task.Delay(Interval, console.Clock, cancellationToken);
            after = await QueryAsync(blob, cancellationToken);
        }

        return after;
    }

    /// <inheritdoc/>
    public void Dispose() => _nodes.Dispose();
}
