using System.Globalization;
using Microsoft.Extensions.Logging;
using Walrus.Core.Files;
using Walrus.Runtime.Replication.History;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>
/// Opens, replaces and removes the recovery copy on one disk. A copy is never destroyed if it contains blocks that the ledger lacks.
/// </summary>
internal sealed partial class CopyFolder(RecoveryDisk disk, CopySource source, ILogger logger)
{
    private RecoveryFolder Folder => disk.Folder;

    /// <summary>Opens the recovery copy for writing. If it is damaged, outdated or discarded, starts an empty one.</summary>
    /// <exception cref="InvalidDataException">The copy is ahead of the ledger, or diverges from it.</exception>
    public async Task<CopyWriter> OpenAsync(CancellationToken cancellationToken)
    {
        StoredCopy? found = await FindOwnAsync(cancellationToken);
        IStorageDevice device = disk.Open(Folder.Copy);
        try
        {
            if (await TryContinueAsync(device, found, cancellationToken) is { } writer)
                return writer;
            if (found is null)
                SetAside();
            else
                await JournalTruncation.TruncateAsync(device, found.FileMark.Position, cancellationToken);
        }
        catch (JournalCorruptedException ex) when (ex.File.StartsWith(device.Location, StringComparison.Ordinal))
        {
            SetAsideDamaged(ex.Message);
            found = null;
        }
        catch (JournalPrunedException)
        {
            // The copy cannot be continued. Like a damaged one, it is kept until its replacement is complete.
            LogOutdated(logger, disk.Name);
            DeleteDamaged();
            Move(Folder.Damaged);
            found = null;
        }

        return await TryContinueAsync(disk.Open(Folder.Copy), found, cancellationToken)
            ?? throw new InvalidDataException($"The journal in {Folder.Copy} does not match its mark. Move that folder aside.");
    }

    /// <summary>
    /// Moves a damaged recovery copy aside. The copy is kept until its replacement is complete, because the server's live data may also be
    /// damaged.
    /// </summary>
    public void SetAsideDamaged(string damage)
    {
        LogDamaged(logger, disk.Name, damage);
        DeleteDamaged();
        Move(Folder.Damaged);
    }

    public void DeleteDamaged()
    {
        disk.RequireMounted();
        if (Directory.Exists(Folder.Damaged))
            Directory.Delete(Folder.Damaged, recursive: true);
    }

    /// <summary>Removes a copy that is no longer needed. It is renamed first, so that a crash cannot leave half a copy.</summary>
    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        await FindOwnAsync(cancellationToken);
        DeleteDamaged();
        Move(Folder.Damaged);
        DeleteDamaged();
    }

    /// <summary>
    /// Returns the recovery copy, or null if there is none. Throws if the copy has blocks that the ledger lacks.
    /// However, if the operator has chosen to discard such a copy, moves it aside and returns null.
    /// </summary>
    private async Task<StoredCopy?> FindOwnAsync(CancellationToken cancellationToken)
    {
        IStorageDevice device = disk.Open(Folder.Copy);
        if (await StoredCopy.OpenAsync(device, failure => LogUnreadable(logger, failure), cancellationToken) is not { } copy)
            return null;

        CopyMark mark = copy.Mark;
        bool hasDiscardedNames = mark.Names is { } names && source.Discarded.Contains(DiscardedCopies.EntryFor(names));
        if (!hasDiscardedNames && await mark.IsPartOfAsync(source.Journal, cancellationToken))
            return copy;
        if (!hasDiscardedNames && !source.Discarded.Contains(DiscardedCopies.EntryFor(mark)))
            throw new InvalidDataException($"{Folder.Copy} has blocks that the ledger lacks. If they are not needed, move it aside.");
        SetAside();
        return null;
    }

    /// <summary>Opens the recovery copy for appending. Returns null if a crash has left it with records that the ledger lacks.</summary>
    private async Task<CopyWriter?> TryContinueAsync(IStorageDevice device, StoredCopy? found, CancellationToken cancellationToken)
    {
        CopyMark? mark = found?.FileMark;
        LocalLedgerJournal journal = new(device, source.JournalOptions);
        CopyWriter? writer = null;
        try
        {
            long head = await journal.AcquireWriterAsync(cancellationToken);
            if (head < mark?.Position)
                throw new JournalCorruptedException(device.Location, 0, $"it has only {head} of {mark.Position} records");
            if (head == 0 || await IsPrefixAsync(journal, head, cancellationToken))
                writer = new CopyWriter(disk, device, journal, found, source);
            return writer;
        }
        finally
        {
            if (writer is null)
                await journal.DisposeAsync();
        }
    }

    private async Task<bool> IsPrefixAsync(ILedgerJournal copy, long head, CancellationToken cancellationToken)
    {
        JournalRecord last = (await copy.FindAsync(head - 1, cancellationToken))!.Value;
        if (await source.Journal.FindAsync(head - 1, cancellationToken) is not { } original)
            return false;
        if (!original.Bytes.Span.SequenceEqual(last.Bytes.Span))
            return false;

        // One matching record is not enough, because unrelated journals can contain identical clock adjustments. Compare the copy's last
        // block too.
        return await JournalBlocks.FindLastAsync(copy, cancellationToken) is not { Header: var block }
            || (await JournalBlocks.FindAsync(source.Journal, block.Height, cancellationToken))?.Header == block;
    }

    private void SetAside()
    {
        string name = source.Time.GetUtcNow().ToString("'replaced_'yyyyMMdd_HHmmssfff", CultureInfo.InvariantCulture);
        string aside = Path.Combine(Folder.Root, name);
        Move(aside);
        LogSetAside(logger, aside);
    }

    private void Move(string target)
    {
        if (!Directory.Exists(Folder.Copy))
            return;
        Directory.Move(Folder.Copy, target);
        DurableFile.SyncFolder(Folder.Root);
    }

    [LoggerMessage(1, LogLevel.Warning, "The recovery copy on {Disk} is damaged, and is written again. {Damage}")]
    private static partial void LogDamaged(ILogger logger, string disk, string damage);

    [LoggerMessage(2, LogLevel.Warning, "A recovery copy with changes that the server lacks was moved to {Folder}. You can delete it.")]
    private static partial void LogSetAside(ILogger logger, string folder);

    [LoggerMessage(6, LogLevel.Information, "The recovery copy on {Disk} ends before the ledger's first block, and is written again.")]
    private static partial void LogOutdated(ILogger logger, string disk);

    [LoggerMessage(4, LogLevel.Warning, "{Failure}")]
    private static partial void LogUnreadable(ILogger logger, string failure);
}
