using Walrus.Core.Bcs;
using Walrus.Grains.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Errors;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Checkpoints;

namespace Walrus.Grains.Checkpoints;

/// <summary>
/// Holds the journal against what the committee signed before this process was started. A journal that lacks a signed block, or has
/// another in its place, is not the one that was vouched for: nothing is signed on top of it.
/// </summary>
public sealed class CheckpointGuard(ICheckpointStore store, LedgerReplica replica, LedgerArchive archive)
{
    private readonly Lock _lock = new();
    private Task? _check;
    private BlockHeader? _highest;
    private (ulong Height, Task Write) _recorded = (0, Task.CompletedTask);

    /// <summary>Keeps the highest header that a node of this process has signed.</summary>
    internal ILedgerBookmark Signed { get; init; } = new MemoryLedgerBookmark();

    private ulong Height => replica.Read(static machine => machine.Head.Height);

    /// <summary>
    /// Completes when the journal agrees with the newest checkpoint of earlier runs. Checked once; again only when the check
    /// could not be made.
    /// </summary>
    /// <exception cref="LedgerDivergedException">It does not.</exception>
    public Task RequireAsync()
    {
        lock (_lock)
        {
            // A check that could not be made says nothing.
            if (_check is { IsFaulted: true } && _check.Exception.InnerException is not LedgerDivergedException)
                _check = null;
            return _check ??= Task.Run(CheckAsync);
        }
    }

    /// <summary>Completes when the disk has this header or a later one, whose hash covers it. Call it before a signature leaves.</summary>
    internal Task RecordAsync(BlockHeader header)
    {
        lock (_lock)
        {
            if (header.Height > _recorded.Height || _recorded.Write.IsFaulted)
            {
                BlockHeader highest = _highest = _highest?.Height > header.Height ? _highest : header;
                _recorded = (highest.Height, WriteAfterAsync(_recorded.Write, highest));
            }

            return _recorded.Write;
        }
    }

    private async Task WriteAfterAsync(Task previous, BlockHeader header)
    {
        await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        await Signed.WriteAsync(BcsFormat.ToBytes(header));
    }

    private async Task CheckAsync()
    {
        if (await store.FindNewestAsync() is { } bytes)
            await CheckAsync(BcsFormat.FromBytes<Checkpoint>(bytes).Header, "the committee");
        if (await Signed.ReadAsync() is not { IsEmpty: false } note)
            return;
        BlockHeader own = BcsFormat.FromBytes<BlockHeader>(note.Span);
        await CheckAsync(own, "a node of this process");
        _recorded = (own.Height, Task.CompletedTask);
    }

    private async Task CheckAsync(BlockHeader signed, string signer)
    {
        await replica.CatchUpAsync();
        // A follower's journal is filled again after it was lost, and at the first start of a release that keeps one.
        for (Task moved = replica.NextMove(); replica.IsRefilled && Height < signed.Height; moved = replica.NextMove())
            await moved;
        ulong head = Height;
        if (head < signed.Height)
            throw new LedgerDivergedException(
                signed.Height, $"{signer} signed it, but the journal ends at height {head}; restore the journal");
        if (await archive.FindHeaderAsync(signed.Height) != signed && !await archive.IsSkippedAsync(signed.Height))
            throw new LedgerDivergedException(signed.Height, $"{signer} signed another block at this height; restore the journal");
    }
}
