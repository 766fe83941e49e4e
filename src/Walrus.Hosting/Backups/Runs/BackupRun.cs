using System.Text.Json.Serialization;
using Walrus.Client.Buffers;
using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Backups.Targets;
using Walrus.Hosting.Options;
using Walrus.Hosting.Stores;

namespace Walrus.Hosting.Backups.Runs;

/// <summary>What a run has sent, and up to a thousand of the objects that its backup lacks.</summary>
internal sealed record RunResult(StoredBackup Backup, long CopiedBlobs, long CopiedBytes, long ArchiveBytes, S3FindingBody[] LostObjects)
{
    /// <summary>The block of the signed snapshot at which the archive's ledger begins, or null if it has every block.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ulong? FirstBlock { get; init; }
}

/// <summary>
/// Adds one backup to a target. Under its hold, it takes the archive and lists the certified blobs. It stores that list first, so that no
/// pruning removes them, then the blobs that the target lacks, then the archive, and last the file that makes the backup visible. It
/// changes no file, so a kill harms no earlier backup, and the next run finds the blobs that were copied.
/// </summary>
internal sealed class BackupRun(
    ServerOptions options, S3Client server, HeldRun hold, BackupTarget target, TimeProvider time, ProgressLog progress)
{
    /// <summary>The text of the cluster's secret, which goes into the archive.</summary>
    public string? ClusterSecret { get; init; }

    /// <summary>The note of the last restore of the server's ledger, if there has been one.</summary>
    public RestoreNote? LastRestore { get; init; }

    public async Task<RunResult> RunAsync(CancellationToken cancellationToken)
    {
        KeyFiles keys = KeyFiles.Read(options.KeysFolder);
        RequireNodeKeys(keys);
        await target.Store.PrepareAsync(cancellationToken);
        await target.CheckHeadersAsync(mayAdd: true, progress, cancellationToken);
        using BlobIndex index = new(target);
        await using FileStream archive = TemporaryFile.Create(target.ScratchFolder);
        SavedLedger ledger = await TakeArchiveAsync(archive, index, cancellationToken);
        await ListCertifiedAsync(index, cancellationToken);
        long number = await AddListAsync(index, cancellationToken);

        // The second pass copies what has vanished meanwhile, as it could if another server prunes the same target.
        HashSet<BlobId> givenUp = LastRestore?.Refill is { } refill ? [.. refill.Lost, .. refill.Deleted] : [];
        BlobCopier copier = new(server, target, index, time, progress) { GivenUp = givenUp };
        await copier.CopyLackingAsync(cancellationToken);
        await copier.CopyLackingAsync(cancellationToken);

        StoredBackup backup = await FinishAsync(number, index, archive, cancellationToken);
        if (backup.IsComplete)
            await RecordAsync(backup, keys, cancellationToken);
        return new RunResult(backup, copier.CopiedBlobs, copier.CopiedBytes, archive.Length, await NameLostAsync(index, cancellationToken))
        {
            FirstBlock = ledger.Beginning?.Block,
        };
    }

    /// <summary>Each host of a cluster without a secret has only its own keys, and the others cannot be made again.</summary>
    private void RequireNodeKeys(KeyFiles keys)
    {
        if (options is not { ClusterSecret: null, Seed: null })
            return;
        ReadOnlyMemory<byte>[] known = [.. keys.SelectMany(static file => KeyFiles.ListPublicForms(file.Key, file.Value))];
        string[] lacking =
        [
            .. from node in hold.Body.Nodes
               where !keys.ContainsKey($"{node.Name}.account.key") || !Array.Exists(known, form => form.Span.SequenceEqual(node.Key))
               select node.Name,
        ];
        if (lacking is not [])
        {
            throw new BackupException(
                $"The backup would lack the keys of {HumanText.Names(lacking)}, so it could not be restored. Copy the key files of every "
                + "host into one folder, and name it with --keys.");
        }
    }

    private async Task<SavedLedger> TakeArchiveAsync(FileStream archive, BlobIndex index, CancellationToken cancellationToken)
    {
        Backup backup = new(options, time, progress) { UsedBlob = index.AddUsed, ClusterSecret = ClusterSecret };
        BackupResult result = await backup.WriteAsync(archive, cancellationToken);
        if (result.Manifest is not { Ledger: { } ledger, Names: not null } || result.Manifest.Network != target.Network)
        {
            throw new BackupException(
                "This command finds another ledger or other names than the running server has. Give it the server's options and "
                + "connection strings.");
        }

        await hold.RenewAsync(result.LastRow, cancellationToken);
        return ledger;
    }

    /// <summary>The ledger has moved on since the archive. A blob that has ended meanwhile was not held, so no name needs it.</summary>
    private async Task ListCertifiedAsync(BlobIndex index, CancellationToken cancellationToken)
    {
        long count = 0;
        for (BlobId? after = null; await server.ListCertifiedAsync(after, cancellationToken) is [.., var last] page; after = last.Id)
        {
            foreach (S3CertifiedBody blob in page)
                index.Add(new ListedBlob(blob.Id, blob.Encoding, blob.Size), backup: 0);
            progress.Report($"Listed {count += page.Length:N0} blobs", cancellationToken);
        }
    }

    /// <summary>Stores the list under the next free number, which it returns.</summary>
    private async Task<long> AddListAsync(BlobIndex index, CancellationToken cancellationToken)
    {
        long number = 0;
        foreach (string folder in new[] { TargetNames.Lists, TargetNames.Absent, TargetNames.Archives, TargetNames.Backups })
            number = Math.Max(number, (await target.ListNumbersAsync(folder, cancellationToken)).LastOrDefault());
        IEnumerable<ListedBlob> blobs = index.ListAll().Select(static known => known.Blob);
        while (!await target.AddListAsync(TargetNames.Of(TargetNames.Lists, ++number), blobs, cancellationToken))
            progress.Report($"Another run has taken the number {number}", cancellationToken);
        return number;
    }

    private async Task<StoredBackup> FinishAsync(long number, BlobIndex index, FileStream archive, CancellationToken cancellationToken)
    {
        progress.Report($"Storing the archive", cancellationToken);
        StoredBackup backup = new(
            number, hold.Body.Latest, index.ListAll().LongCount(), index.ListAll().Sum(static known => known.Blob.Size),
            index.ListAbsent().LongCount(), index.ListLost().LongCount())
        {
            Restored = LastRestore?.Time,
            MayBeDrill = LastRestore is { ReplacesOriginal: false },
        };
        IEnumerable<ListedBlob> absent = index.ListAbsent().Select(static known => known.Blob);
        string absentName = TargetNames.Of(TargetNames.Absent, number), archiveName = TargetNames.Of(TargetNames.Archives, number);
        if (backup.Absent > 0)
            await target.RequireAddedAsync(absentName, await target.AddListAsync(absentName, absent, cancellationToken), cancellationToken);
        bool isAdded = await target.AddAsync(archiveName, new FileBlobSource(archive.SafeFileHandle), cancellationToken);
        await target.RequireAddedAsync(archiveName, isAdded, cancellationToken);

        // A later backup may have been followed by a pruning that took this run for abandoned.
        await hold.RenewAsync(lastRow: null, cancellationToken);
        if ((await target.ListBackupsAsync(cancellationToken)).LastOrDefault() > number)
            throw new BackupException("A later run has finished a backup in this target meanwhile, so this one is given up.");
        await target.FinishAsync(backup, cancellationToken);
        return backup;
    }

    private async Task RecordAsync(StoredBackup backup, KeyFiles keys, CancellationToken cancellationToken)
    {
        BackupRecord.Save(options.DataFolder, time.GetUtcNow(), keys, progress);
        try
        {
            await server.RecordBackupAsync(backup.Taken, cancellationToken);
        }
        catch (S3ClientException exception)
        {
            progress.Warn($"The server's status will not show this backup. {exception.Message.Visible()}");
        }
    }

    private async Task<S3FindingBody[]> NameLostAsync(BlobIndex index, CancellationToken cancellationToken)
    {
        BlobId[] lost =
            [.. index.ListLost().Where(static blob => blob.IsUsed).Take(S3RunBody.MaxNamedBlobs).Select(static blob => blob.Blob.Id)];
        if (lost is [])
            return [];
        progress.Report($"Looking for the objects that the backup lacks", cancellationToken);
        return await server.ListUsersAsync(lost, cancellationToken);
    }
}
