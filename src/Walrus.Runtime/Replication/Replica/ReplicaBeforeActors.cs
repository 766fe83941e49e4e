using Microsoft.Extensions.Logging;
using Walrus.Runtime.Replication.Following;

namespace Walrus.Runtime.Replication.Replica;

/// <summary>
/// Makes a process catch up with the ledger before it hosts actors. Other silos place actors on a silo as soon as it is active, and those
/// actors and their callers would otherwise wait for a replica that is still catching up.
/// </summary>
/// <remarks>
/// Orleans prefers idle silos, so it would choose exactly this one, and a gateway's transactions with later nonces would time out behind
/// one such call. If the journal cannot be read, the process still starts, because it can serve slivers.
/// </remarks>
internal sealed partial class ReplicaBeforeActors(LedgerReplica replica, ILogger<ReplicaBeforeActors> logger, LedgerCopier? copier = null)
    : ILifecycleParticipant<ISiloLifecycle>
{
    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(ReplicaBeforeActors), ServiceLifecycleStage.ApplicationServices, CatchUpAsync);

    private async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        // Do not pass the startup token, because the replica runs for the lifetime of the process.
        await replica.StartAsync(CancellationToken.None);
        if (copier is not null)
            await copier.StartAsync(CancellationToken.None);
        try
        {
            await replica.CatchUpAsync(cancellationToken);
        }
        catch (IOException exception)
        {
            Log.Unreachable(logger, exception);
        }
        catch (Exception ex) when (replica.HasFailed)
        {
            // The host monitors the replica, and exits with its error.
            Log.Failed(logger, ex);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "The ledger's journal cannot be read now: actors of this process wait until it can.")]
        public static partial void Unreachable(ILogger logger, Exception failure);

        [LoggerMessage(2, LogLevel.Debug, "The ledger cannot be followed.")]
        public static partial void Failed(ILogger logger, Exception failure);
    }
}
