using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text.Json;
using Walrus.Client.Buffers;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Hosting.Backups.Targets;

/// <summary>Says whose backups a target has. No other file can be read without it, so a target has it twice.</summary>
internal sealed record TargetHeader(int Format, string Network, int Shards, byte[] Id);

/// <summary>
/// A backup whose run has finished. Later ones have higher numbers. <c>Blobs</c> and <c>Bytes</c> count its list, of which the run could
/// not copy <c>Absent</c> blobs. <c>Lost</c> counts those among them that were neither deleted nor blocked.
/// </summary>
internal sealed record StoredBackup(long Number, DateTimeOffset Taken, long Blobs, long Bytes, long Absent, long Lost)
{
    public bool IsComplete => Lost == 0;

    /// <summary>When its server's ledger was last restored, if ever. This tells the servers of one network apart.</summary>
    public DateTimeOffset? Restored { get; init; }

    /// <summary>Whether its server was restored, and nobody had said that it replaces the old one.</summary>
    public bool MayBeDrill { get; init; }
}

/// <summary>
/// A folder or a bucket that has the backups of one network, encrypted with one key. docs/spec/backups.md specifies its files. The methods
/// may be called concurrently. They throw a <see cref="DamagedFileException"/> if one file is missing or damaged, which repeating will not
/// cure, and a <see cref="BackupException"/> if the whole target cannot be used at the moment.
/// </summary>
internal sealed class BackupTarget : IDisposable
{
    public const int Format = 1;

    private const int HashBytes = 16, IdBytes = 16, BufferBytes = 64 << 10;

    private readonly TargetHeader _header;
    private readonly BackupKey _headerKey, _key;
    private readonly byte[] _namingKey;

    private BackupTarget(ITargetStore store, BackupKey key, TargetHeader header)
    {
        (Store, _header, _headerKey, _key) = (store, header, key, key.Within(header.Id));
        (_namingKey, Parameters) = (_key.DeriveNamingKey(), new RedStuffParameters(header.Shards));
    }

    public ITargetStore Store { get; }

    public string Network => _header.Network;

    public RedStuffParameters Parameters { get; }

    /// <summary>The existing folder in which large files are decrypted; null for the system's temporary folder.</summary>
    public string? ScratchFolder { get; set; }

    /// <summary>Finds the store of a folder, or of <c>s3://BUCKET/PREFIX</c>. This does not contact it.</summary>
    /// <param name="variables">Returns the value of an environment variable.</param>
    public static ITargetStore Locate(string location, Func<string, string?> variables, TimeProvider time) => location switch
    {
        _ when location.StartsWith(BucketStore.Scheme, StringComparison.Ordinal) => BucketStore.Connect(location, variables, time),
        _ when string.IsNullOrWhiteSpace(location) || location.Contains("://", StringComparison.Ordinal) =>
            throw new BackupException($"A target is a folder or {BucketStore.Scheme}BUCKET/PREFIX. A URL belongs in AWS_ENDPOINT_URL."),
        _ => new FolderStore(location),
    };

    /// <summary>Opens an existing target, which then owns the store.</summary>
    /// <exception cref="BackupException">There is no target, or the key is not its key.</exception>
    public static async Task<BackupTarget> OpenAsync(ITargetStore store, BackupKey key, CancellationToken cancellationToken)
    {
        try
        {
            using Spool header = await ReadHeaderAsync(store, key, cancellationToken)
                ?? throw new BackupException($"There are no backups in {store.Place}. Check the name, and that its disk is mounted.");
            return Parse<TargetHeader>(header) is { Format: Format } known
                ? new BackupTarget(store, key, known)
                : throw new BackupException($"A newer release has written the backups in {store.Place}. Use that release.");
        }
        catch (DamagedFileException exception)
        {
            throw new BackupException(
                $"This is not the key of the backups in {store.Place}, or both of their files {TargetNames.Header}* are damaged.",
                exception);
        }
    }

    public static async Task<bool> ExistsAsync(ITargetStore store, CancellationToken cancellationToken) =>
        await HasAsync(store, TargetNames.Header, cancellationToken) || await HasAsync(store, TargetNames.SpareHeader, cancellationToken);

    /// <summary>Begins a new target. It does nothing if there is one.</summary>
    public static async Task CreateAsync(ITargetStore store, BackupKey key, string network, int shards, CancellationToken cancellationToken)
    {
        await store.PrepareAsync(cancellationToken);
        TargetHeader header = new(Format, network, shards, RandomNumberGenerator.GetBytes(IdBytes));
        await store.AddAsync(TargetNames.Header, key.Encrypt(TargetNames.Header, Serialize(header)), cancellationToken);
        store.Sync();
    }

    /// <summary>Warns of a copy of the header that is damaged, and stores a missing one if <paramref name="mayAdd"/> is set.</summary>
    public async Task CheckHeadersAsync(bool mayAdd, ProgressLog progress, CancellationToken cancellationToken)
    {
        foreach (string name in TargetNames.Headers)
        {
            try
            {
                using Spool? header = await ReadAsync(Store, _headerKey, name, ScratchFolder, cancellationToken);
                if (header is null && mayAdd)
                    await Store.AddAsync(name, _headerKey.Encrypt(name, Serialize(_header)), cancellationToken);
            }
            catch (DamagedFileException exception)
            {
                progress.Warn($"{exception.Message} The target has one other copy of it. Delete this one, and the next run stores it.");
            }
        }
    }

    /// <summary>Lists the numbers of the finished backups, the oldest first.</summary>
    public Task<List<long>> ListBackupsAsync(CancellationToken cancellationToken) =>
        ListNumbersAsync(TargetNames.Backups, cancellationToken);

    public async Task<StoredBackup> ReadBackupAsync(long number, CancellationToken cancellationToken)
    {
        using Spool summary = await RequireAsync(TargetNames.Of(TargetNames.Backups, number), cancellationToken);
        return Parse<StoredBackup>(summary);
    }

    /// <summary>Downloads and verifies the archive of a backup.</summary>
    public async Task<BackupArchive> OpenArchiveAsync(long number, CancellationToken cancellationToken)
    {
        string name = TargetNames.Of(TargetNames.Archives, number);
        Spool archive = await RequireAsync(name, cancellationToken);

        // The archive disposes only the stream. That removes a file, and leaves a buffer to the garbage collector.
        return await BackupArchive.OpenAsync(archive.Stream, name, cancellationToken);
    }

    /// <summary>Reads the finished backups, the oldest first, and leaves out the damaged ones.</summary>
    public async Task<List<StoredBackup>> ReadIntactBackupsAsync(CancellationToken cancellationToken)
    {
        List<StoredBackup> backups = [];
        foreach (long number in await ListBackupsAsync(cancellationToken))
        {
            try
            {
                backups.Add(await ReadBackupAsync(number, cancellationToken));
            }
            catch (DamagedFileException)
            {
                // A damaged backup must not stand in the way of the intact ones. `walrus backup verify` names it.
            }
        }

        return backups;
    }

    /// <summary>Reads the list of a backup, in the order of the blobs' ids. It includes the absent ones.</summary>
    public IAsyncEnumerable<ListedBlob> ReadListAsync(long number, CancellationToken cancellationToken) =>
        ReadEntriesAsync(TargetNames.Of(TargetNames.Lists, number), cancellationToken);

    /// <summary>Reads which blobs of its list a backup lacks.</summary>
    public IAsyncEnumerable<ListedBlob> ReadAbsentAsync(StoredBackup backup, CancellationToken cancellationToken) => backup.Absent == 0
        ? AsyncEnumerable.Empty<ListedBlob>()
        : ReadEntriesAsync(TargetNames.Of(TargetNames.Absent, backup.Number), cancellationToken);

    /// <summary>Reads the first intact copy of a blob. The content is authenticated, but its id is not computed again.</summary>
    public async Task<Spool> ReadBlobAsync(BlobId blob, CancellationToken cancellationToken)
    {
        BlobCopy first = new(HashOf(blob), 0);
        try
        {
            return await RequireAsync(first.File, cancellationToken);
        }
        catch (DamagedFileException)
        {
            List<BlobCopy> copies = await ListCopiesAsync(first.File, cancellationToken).ToListAsync(cancellationToken);
            foreach (BlobCopy copy in copies.Where(copy => copy != first).OrderByDescending(static copy => copy.Number))
            {
                if (await TryReadAsync(copy, cancellationToken) is { } content)
                    return content;
            }

            throw;
        }
    }

    /// <summary>Reads one copy of a blob. Returns null if it is missing or damaged.</summary>
    public async Task<Spool?> TryReadAsync(BlobCopy copy, CancellationToken cancellationToken)
    {
        try
        {
            return await RequireAsync(copy.File, cancellationToken);
        }
        catch (DamagedFileException)
        {
            return null;
        }
    }

    public string HashOf(BlobId blob) => Convert.ToHexStringLower(HMACSHA256.HashData(_namingKey, blob.Bytes.ToArray()), 0, HashBytes);

    /// <summary>Lists the numbers in one of the folders of <see cref="TargetNames"/>, the lowest first.</summary>
    public async Task<List<long>> ListNumbersAsync(string folder, CancellationToken cancellationToken)
    {
        List<string> names = await Store.ListAsync(folder, cancellationToken).ToListAsync(cancellationToken);
        await RequirePresentAsync(cancellationToken);
        return [.. names.Select(name => TargetNames.FindNumber(folder, name)).OfType<long>().Order()];
    }

    /// <summary>Lists the copies, or the marks of damaged copies, whose names have a prefix.</summary>
    public IAsyncEnumerable<BlobCopy> ListCopiesAsync(string prefix, CancellationToken cancellationToken) =>
        from name in Store.ListAsync(prefix, cancellationToken)
        let copy = TargetNames.FindCopy(name)
        where copy is not null
        select copy.Value;

    /// <summary>Encrypts and adds a file. Returns false if the name is taken.</summary>
    public Task<bool> AddAsync(string name, IBlobSource content, CancellationToken cancellationToken) =>
        Store.AddAsync(name, _key.Encrypt(name, content), cancellationToken);

    /// <summary>Adds a list of blobs. Returns false if the name is taken.</summary>
    public async Task<bool> AddListAsync(string name, IEnumerable<ListedBlob> blobs, CancellationToken cancellationToken)
    {
        await using FileStream list = TemporaryFile.Create(ScratchFolder, BufferBytes);
        foreach (ListedBlob blob in blobs)
            blob.WriteTo(list);
        await list.FlushAsync(cancellationToken);
        return await AddAsync(name, new FileBlobSource(list.SafeFileHandle), cancellationToken);
    }

    /// <summary>
    /// Throws if the name of a run's own file was taken by something else. It is also taken if the answer to an earlier attempt was lost.
    /// </summary>
    public async Task RequireAddedAsync(string name, bool isAdded, CancellationToken cancellationToken)
    {
        try
        {
            using Spool? found = isAdded ? null : await RequireAsync(name, cancellationToken);
        }
        catch (DamagedFileException exception)
        {
            throw new BackupException($"Something else has written {name} in {Store.Place}, so this backup is given up.", exception);
        }
    }

    /// <summary>Makes a backup visible, after everything that it needs has become durable.</summary>
    public async Task FinishAsync(StoredBackup backup, CancellationToken cancellationToken)
    {
        Store.Sync();
        string name = TargetNames.Of(TargetNames.Backups, backup.Number);
        await RequireAddedAsync(name, await AddAsync(name, Serialize(backup), cancellationToken), cancellationToken);
        Store.Sync();
    }

    /// <summary>Throws if the target has disappeared, because its files would otherwise count as missing.</summary>
    public async Task RequirePresentAsync(CancellationToken cancellationToken)
    {
        try
        {
            using Spool header = await ReadHeaderAsync(Store, _headerKey, cancellationToken)
                ?? throw new BackupException($"The target {Store.Place} has disappeared.");
        }
        catch (DamagedFileException exception)
        {
            throw new BackupException($"The target {Store.Place} can no longer be read. {exception.Message}", exception);
        }
    }

    public void Dispose() => Store.Dispose();

    private static Task<Spool?> ReadAsync(
        ITargetStore store, BackupKey key, string name, string? scratchFolder, CancellationToken cancellationToken) =>
        store.ReadAsync(name, (length, fill) => key.DecryptAsync(name, length, fill, scratchFolder), cancellationToken);

    private static async Task<bool> HasAsync(ITargetStore store, string name, CancellationToken cancellationToken) =>
        await store.ReadAsync(name, static (_, _) => Task.FromResult(""), cancellationToken) is not null;

    /// <summary>Reads the first intact copy of the header. Returns null if both are missing.</summary>
    private static async Task<Spool?> ReadHeaderAsync(ITargetStore store, BackupKey key, CancellationToken cancellationToken)
    {
        DamagedFileException? damage = null;
        foreach (string name in TargetNames.Headers)
        {
            try
            {
                if (await ReadAsync(store, key, name, scratchFolder: null, cancellationToken) is { } header)
                    return header;
            }
            catch (DamagedFileException exception)
            {
                damage = exception;
            }
        }

        return damage is null ? null : throw damage;
    }

    private static MemoryBlobSource Serialize<T>(T value) => new(JsonSerializer.SerializeToUtf8Bytes(value, BackupArchive.Json));

    private static T Parse<T>(Spool json) => JsonSerializer.Deserialize<T>(json.Stream, BackupArchive.Json)!;

    private async Task<Spool> RequireAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            return await ReadAsync(Store, _key, name, ScratchFolder, cancellationToken)
                ?? throw new DamagedFileException($"The file {name} is missing.");
        }
        catch (DamagedFileException)
        {
            await RequirePresentAsync(cancellationToken);
            throw;
        }
    }

    private async IAsyncEnumerable<ListedBlob> ReadEntriesAsync(string name, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using Spool list = await RequireAsync(name, cancellationToken);
        foreach (ListedBlob blob in ListedBlob.ReadAll(list.Stream))
            yield return blob;
    }
}
