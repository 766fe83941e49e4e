using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers.Index;

/// <summary>Opens a log's index and brings it up to date. If the existing index is not usable, rebuilds it from the segments.</summary>
internal sealed class IndexOpening(
    IndexFiles files, IReadOnlyList<LogSegment> segments, IReadOnlyList<LogSegment> headless, Guid storeId)
{
    private readonly uint _seed = LogFormat.SeedOf(storeId);
    private IndexFailedException? _failure;

    /// <summary>Called before a scan with the number of the first segment to be scanned.</summary>
    public Func<uint, ValueTask> BeforeWalk { get; init; } = static _ => ValueTask.CompletedTask;

    /// <inheritdoc cref="LogRecovery.IsRunning"/>
    public bool IsRunning { get; init; }

    /// <summary>The results of scanning the log.</summary>
    public LogRecovery Recovery { get; private set; } = null!;

    /// <summary>Whether an existing index had to be rebuilt.</summary>
    public bool WasRebuilt { get; private set; }

    /// <summary>Whether the old index had live records in a segment that is gone.</summary>
    public bool LacksSegments { get; private set; }

    /// <summary>Opens the newest index if it matches the log, and otherwise rebuilds it.</summary>
    public async ValueTask<IndexContents> OpenAsync(CancellationToken cancellationToken) =>
        await TryAsync(() => files.OpenNewest(storeId), cancellationToken) ?? await ReplaceAsync(_failure, cancellationToken);

    /// <summary>
    /// Replaces an index that has failed or does not match the log. If the disk is full or read-only, the index is copied to memory instead
    /// of being rebuilt.
    /// </summary>
    public async ValueTask<IndexContents> ReplaceAsync(IndexFailedException? failure, CancellationToken cancellationToken)
    {
        if (failure is { IsUnwritable: true } && await TryAsync(() => files.CopyToMemory(storeId, failure), cancellationToken) is { } copy)
            return copy;

        WasRebuilt = true;
        IndexContents? contents = null;
        try
        {
            contents = await TryAsync(() => files.Create(storeId), cancellationToken);
        }
        finally
        {
            if (contents is null && !cancellationToken.IsCancellationRequested)
                files.Discard();
        }

        return contents
            ?? await TryAsync(() => files.CreateInMemory(storeId, _failure), cancellationToken)
            ?? throw new InvalidOperationException("An empty index in memory matches every log.");
    }

    private async ValueTask<IndexContents?> TryAsync(Func<IndexContents> open, CancellationToken cancellationToken)
    {
        IndexContents? contents = null;
        try
        {
            contents = open();
            await BeforeWalk(contents.State.Durable.Segment);
            Recovery = new LogRecovery(contents, _seed, headless) { IsRunning = IsRunning };
            if (await Recovery.RunAsync(segments, cancellationToken))
            {
                files.Accept();
                return contents;
            }

            LacksSegments |= Recovery.LacksSegments;
        }
        catch (IndexFailedException exception)
        {
            _failure = exception;
        }
        catch
        {
            contents?.Dispose();
            throw;
        }
        contents?.Dispose();
        return null;
    }
}
