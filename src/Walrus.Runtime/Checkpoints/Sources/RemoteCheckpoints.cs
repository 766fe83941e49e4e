using Microsoft.Extensions.Logging;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Checkpoints;

namespace Walrus.Grains.Checkpoints;

/// <summary>
/// Gets signatures from the cluster that orders the ledger, whose gateway serves the newest checkpoint and every hand-over. If the gateway
/// does not respond, the methods return null.
/// </summary>
public sealed partial class RemoteCheckpoints(LedgerClient ledger, ILogger<RemoteCheckpoints> logger) : ICheckpointSource
{
    /// <inheritdoc/>
    public async Task<Checkpoint?> CertifyAsync(ulong height) =>
        await LatestAsync() is { } latest && latest.Header.Height == height ? latest : null;

    /// <inheritdoc/>
    public Task<Checkpoint?> LatestAsync() => QueryAsync(ledger.GetCheckpointAsync());

    /// <inheritdoc/>
    public Task<CommitteeHandover?> FindHandoverAsync(Epoch epoch) => QueryAsync(ledger.GetHandoverAsync(epoch));

    private async Task<T?> QueryAsync<T>(Task<T> asked) where T : class
    {
        try
        {
            return await asked;
        }
        catch (LedgerApiException exception)
        {
            Log.NotAnswered(logger, exception);
            return null;
        }
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Debug, "The cluster that orders the ledger has no such signatures now.")]
        public static partial void NotAnswered(ILogger logger, Exception failure);
    }
}
