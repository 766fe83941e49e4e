using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Errors;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Checkpoints;

namespace Walrus.Runtime.Checkpoints;

/// <summary>
/// Verifies the journal against the blocks that the committee signed before this process started. If a signed block is missing from the
/// journal or has been replaced, the process signs no further blocks.
/// </summary>
internal sealed class CheckpointGuard(ICheckpointStore store, LedgerReplica replica, LedgerArchive archive)
{
    private readonly Lock _lock = new();
    private Task? _check;
    private BlockHeader? _highest;
    private (ulong Height, Task Write) _recorded = (0, Task.CompletedTask);

    /// <summary>Persists the highest header that a node in this process has signed.</summary>
    internal ILedgerBookmark Signed { get; init; } = new MemoryLedgerBookmark();

    private ulong Height => replica.Read(static machine => machine.Head.Height);

    /// <summary>
    /// Verifies that the journal matches the newest checkpoint from earlier runs. The check runs once, and is repeated only if it could not
    /// be completed.
    /// </summary>
    /// <exception cref="LedgerDivergedException">The journal does not match the checkpoint.</exception>
    public Task RequireAsync()
    {
        lock (_lock)
        {
            // Retry a check that failed without reaching a result.
            if (_check is { IsFaulted: true } && _check.Exception.InnerException is not LedgerDivergedException)
                _check = null;
            return _check ??= Task.Run(CheckAsync);
        }
    }

    /// <summary>Persists this header, or a later one whose hash covers it. Call this method before sending a signature.</summary>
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
        // Wait for a follower to download the signed block. A follower downloads its journal again after losing it, and after upgrading
        // from a release that kept no journal.
        for (Task moved = replica.NextMove(); replica.IsRefilled && Height < signed.Height; moved = replica.NextMove())
            await moved;
        ulong head = Height;
        if (head < signed.Height)
            throw new LedgerDivergedException(
                signed.Height, $"{signer} signed it, but the journal ends at height {head}; restore the journal");
        if (!await archive.HasAsync(signed))
            throw new LedgerDivergedException(signed.Height, $"{signer} signed another block at this height; restore the journal");
    }
}
