using Walrus.Cli.Information;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Objects;

/// <summary>Asks the storage nodes what is left of a deleted blob: they keep it as long as any blob object needs it.</summary>
internal sealed class RemainingCopies(NetworkDetails network, CommandConsole console) : IDisposable
{
    private const int MaxAttempts = 10;
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly NodeConnections _nodes = new(console, network.Info, NodeTimeout);

    /// <summary>Whether the nodes still store the blob.</summary>
    public static bool IsStored(BlobStatus? status) =>
        status is BlobStatus.Permanent { IsCertified: true } or BlobStatus.Deletable { DeletableCounts.Certified: > 0 };

    /// <summary>The status of a blob, or null if too few nodes agree.</summary>
    public Task<BlobStatus?> AskAsync(BlobId blob, CancellationToken cancellationToken) =>
        new BlobStatusSurvey(_nodes.Clients, Gateway.ParametersOf(network.Info)).AskAsync(network.Info.Members, blob, cancellationToken);

    /// <summary>The status after a deletion, of which the nodes hear a moment later than the account.</summary>
    public async Task<BlobStatus?> AskAfterAsync(BlobId blob, BlobStatus? before, CancellationToken cancellationToken)
    {
        BlobStatus? after = await AskAsync(blob, cancellationToken);
        for (int asked = 1; before is not null && after == before && asked < MaxAttempts; asked++)
        {
            await Task.Delay(Interval, console.Clock, cancellationToken);
            after = await AskAsync(blob, cancellationToken);
        }

        return after;
    }

    /// <inheritdoc/>
    public void Dispose() => _nodes.Dispose();
}
