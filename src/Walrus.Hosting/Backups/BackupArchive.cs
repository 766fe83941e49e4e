using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Walrus.Client.Buffers;
using Walrus.Core.Files;

namespace Walrus.Hosting.Backups;

/// <summary>Thrown when a backup or restore is rejected or fails. The message is shown to the user.</summary>
internal sealed class BackupException(string message, Exception? cause = null) : Exception(message, cause);

/// <summary>The contents of a backup. <c>Ledger</c> is null for a process that follows the ledger of another cluster.</summary>
internal sealed record BackupManifest(
    int Format, DateTimeOffset Taken, string Network, int Keys, bool NeedsClusterSecret, SavedLedger? Ledger, SavedNames? Names)
{
    /// <summary>Whether a restore wrote this archive of the state that it replaced. Such an archive does not count as a backup.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAutomatic { get; init; }

    /// <summary>The <c>ServerMode</c> of the data folder, or null if it had recorded none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Mode { get; init; }

    /// <summary>Whether the operator has turned <c>--keys-on-disks</c> off.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool NoKeysOnDisks { get; init; }
}

/// <summary>The position and the height of the first block of a pruned journal. A signed snapshot replaces the earlier blocks.</summary>
internal sealed record SavedBeginning(long Position, ulong Block);

/// <summary>Describes the saved journal. <c>Records</c> is the position at which it ends, and so includes any dropped records.</summary>
internal sealed record SavedLedger(long Records, ulong Block, uint Epoch)
{
    /// <summary>Where the journal begins, or null if it is whole.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SavedBeginning? Beginning { get; init; }

    /// <summary>The number of journal records that the saved snapshot covers, or null if there is no snapshot.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Snapshot { get; init; }

    /// <summary>The number of committee hand-overs in the archive, or null if it has no entry for them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Handovers { get; init; }
}

/// <summary>
/// Describes the saved S3 catalog. <c>PackedFiles</c> is the number of packed files whose content is in the backup, and <c>MissingFiles</c>
/// is the number whose content is not.
/// </summary>
internal sealed record SavedNames(string Owner, long Version, long Buckets, long Objects, long PackedFiles, long MissingFiles)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SavedHold? Hold { get; init; }

    /// <summary>The highest hold number in the saved catalog, including the holds of other backups.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? LastHold { get; init; }
}

/// <summary>A hold that keeps files on the storage nodes instead of copying them into the backup.</summary>
internal sealed record SavedHold(long Id, DateTimeOffset Ends, long Files);

/// <summary>
/// A backup file that has been verified. It is a ZIP archive whose entry <c>SHA256SUMS</c> covers all others, so standard tools can check
/// it and extract a key. docs/spec/storage-format.md describes the entries.
/// </summary>
internal sealed class BackupArchive : IDisposable
{
    /// <summary>Release 1.1 cannot load holds, and 1.6 no pruned journal. Such archives have format numbers that these reject.</summary>
    public const int Format = 1, FormatWithHolds = 2, FormatWithBeginning = 3;

    public const string KeyPrefix = "keys/", Genesis = "genesis.bin", Cluster = "cluster", Secret = "cluster-secret", Ledger = "ledger";
    public const string Names = "s3/names", PendingFiles = "s3/pending-files", PackedFiles = "s3/packed-files", HeldFiles = "s3/held-files";

    private const string ManifestName = "backup.json", Checksums = "SHA256SUMS";
    private const int BufferBytes = 64 << 10;

    public static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    private readonly ZipArchive _zip;

    private BackupArchive(ZipArchive zip, BackupManifest manifest) => (_zip, Manifest) = (zip, manifest);

    public BackupManifest Manifest { get; }

    /// <summary>The file names of the keys.</summary>
    public IEnumerable<string> Keys => _zip.Entries
        .Where(static entry => entry.FullName.StartsWith(KeyPrefix, StringComparison.Ordinal))
        .Select(static entry => entry.FullName[KeyPrefix.Length..]);

    /// <summary>Opens a backup and verifies every byte of its contents.</summary>
    /// <exception cref="BackupException">The file is missing, damaged, or of a newer format.</exception>
    public static async Task<BackupArchive> OpenAsync(string path, CancellationToken cancellationToken) => File.Exists(path)
        ? await OpenAsync(File.OpenRead(path), path, cancellationToken)
        : throw new BackupException($"There is no file '{path}'.");

    /// <summary>Opens and verifies the backup in a stream, which is disposed with the result, or at once on failure.</summary>
    public static async Task<BackupArchive> OpenAsync(Stream content, string name, CancellationToken cancellationToken)
    {
        Stream? unused = content;
        try
        {
            ZipArchive zip = await ZipArchive.CreateAsync(content, ZipArchiveMode.Read, leaveOpen: false, null, cancellationToken);
            await VerifyAsync(zip, cancellationToken);
            BackupArchive archive = new(zip, await ReadManifestAsync(zip, cancellationToken));
            if (!archive.Keys.All(KeyFiles.IsFileName))
                throw new InvalidDataException("The name of a key is not a file name.");
            unused = null;
            return archive;
        }
        catch (Exception ex) when (ex is InvalidDataException or EndOfStreamException or JsonException or NotSupportedException)
        {
            throw new BackupException($"'{name}' is damaged, incomplete or not a backup: {ex.Message}", ex);
        }
        finally
        {
            await (unused?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }

    public Stream Open(string entry) => new BufferedStream(Find(_zip, entry).Open(), BufferBytes);

    public byte[] Read(string entry)
    {
        using Stream source = Open(entry);
        using MemoryStream bytes = new();
        source.CopyTo(bytes);
        return bytes.ToArray();
    }

    /// <summary>Returns the text of the cluster's secret. Only a cluster's archive in a target has it.</summary>
    public string? FindClusterSecret() => _zip.GetEntry(Secret) is null ? null : Encoding.UTF8.GetString(Read(Secret));

    public KeyFiles ReadKeys()
    {
        KeyFiles keys = [];
        foreach (string name in Keys)
            keys[name] = Read(KeyPrefix + name);
        return keys;
    }

    public void Dispose() => _zip.Dispose();

    private static async Task VerifyAsync(ZipArchive zip, CancellationToken cancellationToken)
    {
        using StreamReader list = new(Find(zip, Checksums).Open());
        HashSet<string> expected = [.. (await list.ReadToEndAsync(cancellationToken)).Split('\n', StringSplitOptions.RemoveEmptyEntries)];
        foreach (ZipArchiveEntry entry in zip.Entries.Where(static entry => entry.FullName != Checksums))
        {
            await using Stream content = await entry.OpenAsync(cancellationToken);
            if (!expected.Remove(ChecksumLine(await SHA256.HashDataAsync(content, cancellationToken), entry.FullName)))
                throw new InvalidDataException("An entry does not match its checksum.");
        }

        if (expected.Count > 0)
            throw new InvalidDataException("An entry is missing.");
    }

    private static async Task<BackupManifest> ReadManifestAsync(ZipArchive zip, CancellationToken cancellationToken)
    {
        await using Stream content = await Find(zip, ManifestName).OpenAsync(cancellationToken);
        return await JsonSerializer.DeserializeAsync<BackupManifest>(content, Json, cancellationToken) switch
        {
            { Format: >= Format and <= FormatWithBeginning, Network: not null } manifest => manifest,
            { Format: > FormatWithBeginning and int newer } => throw new BackupException(
                $"The backup has format {newer}, but this release reads only up to {FormatWithBeginning}. Use the newer release."),
            _ => throw new InvalidDataException($"{ManifestName} is incomplete."),
        };
    }

    private static ZipArchiveEntry Find(ZipArchive zip, string entry) =>
        zip.GetEntry(entry) ?? throw new InvalidDataException($"The entry {entry} is missing.");

    private static string ChecksumLine(byte[] hash, string entry) => $"{Convert.ToHexStringLower(hash)}  {entry}";

    /// <summary>Writes a backup that only its owner can read. The file gets its final name once it is complete and durable.</summary>
    internal sealed class Writer : IDisposable
    {
        private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

        private readonly string? _path, _folder;
        private readonly FileStream _file;
        private readonly ZipArchive _zip;
        private readonly StringBuilder _checksums = new();

        public Writer(string path)
        {
            _path = Path.GetFullPath(path);
            if (Path.Exists(_path))
                throw new BackupException($"'{path}' already exists. Choose a new file name.");

            _folder = Path.GetDirectoryName(_path)!;
            DurableFile.CreateFolder(_folder);
            _file = PortableFile.CreatePrivate($"{_path}.{Path.GetRandomFileName()}.part");
            _zip = new ZipArchive(_file, ZipArchiveMode.Create, leaveOpen: true);
        }

        /// <summary>Writes into a temporary file, which remains the caller's.</summary>
        public Writer(FileStream temporary)
        {
            (_file, _folder) = (temporary, Path.GetDirectoryName(temporary.Name));
            _zip = new ZipArchive(_file, ZipArchiveMode.Create, leaveOpen: true);
        }

        /// <summary>Creates a temporary file next to the archive, because the system's temporary folder may be in memory.</summary>
        public FileStream CreateScratchFile() => TemporaryFile.Create(_folder, BufferBytes);

        public async Task<T> AddAsync<T>(string name, Func<Stream, Task<T>> write)
        {
            bool isCompressed = name == HeldFiles || name.StartsWith(Ledger, StringComparison.Ordinal);
            ZipArchiveEntry entry = _zip.CreateEntry(name, isCompressed ? CompressionLevel.Fastest : CompressionLevel.NoCompression);

            // Restrict the entry's permissions, so that only the owner can read an extracted key.
            entry.ExternalAttributes = (int)OwnerOnly << 16;
            using SHA256 hash = SHA256.Create();
            BufferedStream content = new(new CryptoStream(await entry.OpenAsync(), hash, CryptoStreamMode.Write), BufferBytes);
            try
            {
                return await write(content);
            }
            finally
            {
                // An incomplete entry needs its checksum too, because the caller may go on without it.
                await content.DisposeAsync();
                _checksums.Append(ChecksumLine(hash.Hash!, name)).Append('\n');
            }
        }

        public Task AddAsync(string name, byte[] bytes) => AddAsync(name, async content =>
        {
            await content.WriteAsync(bytes);
            return bytes.Length;
        });

        public async Task FinishAsync(BackupManifest manifest)
        {
            await AddAsync(ManifestName, JsonSerializer.SerializeToUtf8Bytes(manifest, Json));
            await AddAsync(Checksums, Encoding.UTF8.GetBytes(_checksums.ToString()));
            await _zip.DisposeAsync();
            if (_path is null)
                return;
            DurableFile.Sync(_file);
            await _file.DisposeAsync();
            PortableFile.Move(_file.Name, _path, overwrite: false);
            DurableFile.SyncFolder(_folder!);
        }

        /// <summary>Removes an unfinished file.</summary>
        public void Dispose()
        {
            if (_path is null)
                return;
            _file.Dispose();
            File.Delete(_file.Name);
        }
    }
}
