using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Grains.Checkpoints;
using Walrus.Grains.Time;
using Walrus.Ledger.Blocks;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.Grains.Ledger;

/// <summary>
/// Replays the blocks of this process's orderer from the journal on a separate state, so that the process's nodes sign only blocks that
/// were replayed. It starts from the last snapshot when the orderer starts. Signatures that were verified before ordering are not verified
/// again. This class needs a second ledger in memory, and remains for programs that assemble their own replica. A host replays each block
/// as it writes it instead.
/// </summary>
public sealed class LedgerReplay : BackgroundService
{
    private readonly LedgerReplica _second;
    private readonly TimeProvider _time;
    private readonly CheckedSignatures _signatures = new();
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Creates a replay of this process's journal.</summary>
    public LedgerReplay(
        ILedgerJournal journal, LedgerFounding founding, NetworkClock clock,
        ILedgerSnapshots? snapshots = null, ILogger<LedgerReplica>? logger = null)
    {
        ArgumentNullException.ThrowIfNull(clock);
        _time = clock.Underlying;
        _second = new LedgerReplica(journal, founding, clock, snapshots, _signatures, logger);
    }

    /// <summary>
    /// Returns the header computed by replaying the block at <paramref name="height"/>, or null if the replay does not reach that block
    /// within <paramref name="limit"/>.
    /// </summary>
    public async Task<BlockHeader?> FindAsync(ulong height, TimeSpan limit)
    {
        using CancellationTokenSource deadline = new(limit, _time);
        try
        {
            await _second.WaitForPositionAsync(1, deadline.Token);
            return await _second.WaitForHeaderAsync(height, limit, _time, deadline.Token);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>Starts the replay. Called when this process's orderer becomes the leader.</summary>
    internal void Begin() => _started.TrySetResult();

    /// <summary>Records a block that the orderer has produced, and whose signatures it has verified.</summary>
    internal void Expect(Block block) => _signatures.Add(block);

    /// <inheritdoc/>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        await _second.StopAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _second.Dispose();
        base.Dispose();
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await _started.Task.WaitAsync(stoppingToken);
        await _second.StartAsync(stoppingToken);
        // If a replay produces a different header, this process stops, and so does any other process that reads the block.
        await (_second.ExecuteTask ?? Task.CompletedTask).WaitAsync(stoppingToken);
    }
}
