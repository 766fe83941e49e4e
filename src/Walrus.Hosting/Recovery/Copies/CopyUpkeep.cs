using Walrus.Storage.Devices;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>
/// Scrubs and prunes a recovery copy and updates its snapshot in a separate task, so that this slow work does not delay writes to the copy.
/// </summary>
internal sealed class CopyUpkeep(RecoveryDisk disk, CopyWriter writer, CopySource source) : IAsyncDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(3);

    private readonly CopiedState _state = new(disk, writer, source);
    private readonly CopyScrub _scrub = new(writer, source);
    private readonly CancellationTokenSource _closing = new();
    private Task _running = Task.CompletedTask;
    private long? _endedAt;

    /// <summary>The damage that the scrub has found, or null.</summary>
    public string? Damage { get; private set; }

    public string? Failure { get; private set; }

    public void StartIfDue()
    {
        TimeSpan pause = Failure is null ? Period : source.Limits.Patience;
        if (_running.IsCompleted && Damage is null && (_endedAt is not { } ended || source.Time.GetElapsedTime(ended) >= pause))
            _running = DiskThreads.Shared.StartAsync(RunAsync);
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _running;
        _closing.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            Damage = await _scrub.StepAsync(_closing.Token);
            await _state.UpdateAsync(writer.Mark!, _closing.Token);
            Failure = null;
        }
        catch (JournalPrunedException)
        {
            // The ledger has been pruned meanwhile, so the next round copies its new beginning.
        }
        catch (Exception exception)
        {
            Failure = $"Its scrub or its snapshot has failed. {exception.Message}";
        }

        _endedAt = source.Time.GetTimestamp();
    }
}
