using Walrus.Client.Buffers;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Backups.Runs;
using Walrus.Hosting.Backups.Targets;
using Walrus.Support.Stores;

namespace Walrus.Network.Tests.Hosting.Backups;

/// <summary>A target in a folder, whose backups no server has made. A blob is known by the seed of its content.</summary>
internal sealed class MadeUpTarget : IAsyncDisposable
{
    public static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    public static readonly byte[] Key = Bytes.Random(seed: 1, 32);

    private static readonly RedStuffParameters Parameters = new(10);

    private readonly TemporaryFolder _root = TemporaryFolder.InMemory();

    public string Folder => _root.Of("target");

    public BackupTarget Target { get; private set; } = null!;

    public ProgressLog Progress { get; } = new(TextWriter.Null, TimeProvider.System);

    public string[] Files => [.. Directory.GetFiles(Folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)];

    public static async Task<MadeUpTarget> CreateAsync()
    {
        MadeUpTarget made = new();
        FolderStore store = new(made.Folder);
        await BackupTarget.CreateAsync(store, new BackupKey(Key), "network", Parameters.Shards, CancellationToken.None);
        made.Target = await BackupTarget.OpenAsync(store, new BackupKey(Key), CancellationToken.None);
        return made;
    }

    public static MemoryBlobSource ContentOf(int seed) => new(Bytes.Random(seed, 1000));

    public static ListedBlob BlobOf(int seed) =>
        new(new BlobEncoder(Parameters).ComputeMetadata(ContentOf(seed), EncodingOptions.Default).BlobId, EncodingType.RS2, 1000);

    public BlobCopy CopyOf(int seed, int number = 0) => new(Target.HashOf(BlobOf(seed).Id), number);

    public string PathOf(string name) => Path.Combine(Folder, name);

    /// <summary>Leaves what a run leaves that is killed before its archive.</summary>
    public async Task BeginAsync(long number, params int[] seeds)
    {
        IEnumerable<ListedBlob> blobs = seeds.Select(BlobOf).OrderBy(static blob => blob.Id);
        await Target.AddListAsync(TargetNames.Of(TargetNames.Lists, number), blobs, CancellationToken.None);
        foreach (int seed in seeds)
            await Target.AddAsync(CopyOf(seed).File, ContentOf(seed), CancellationToken.None);
    }

    /// <param name="server">O is the original. A later letter is a restored server, which may be a drill if it is in lower case.</param>
    public async Task AddAsync(long number, double day, int[] seeds, long lost = 0, char server = 'O')
    {
        await BeginAsync(number, seeds);
        await using FileStream archive = TemporaryFile.Create();
        using (BackupArchive.Writer writer = new(archive))
            await writer.FinishAsync(new BackupManifest(BackupArchive.Format, Start, "network", 0, false, Ledger: null, Names: null));
        string name = TargetNames.Of(TargetNames.Archives, number);
        await Target.AddAsync(name, new FileBlobSource(archive.SafeFileHandle), CancellationToken.None);
        StoredBackup backup = new(number, Start.AddDays(day), seeds.Length, 0, Absent: 0, lost);
        await Target.FinishAsync(backup with { Restored = RestoreOf(server), MayBeDrill = char.IsLower(server) }, CancellationToken.None);
    }

    public async Task<PruningResult> PruneAsync(double keptDays, double today, ITargetStore? store = null, char server = 'O')
    {
        BackupTarget target = store is null ? Target : await BackupTarget.OpenAsync(store, new BackupKey(Key), CancellationToken.None);
        Pruning pruning = new(target, Progress) { RequireTurnAsync = static _ => Task.CompletedTask, Restored = RestoreOf(server) };
        return await pruning.RunAsync(TimeSpan.FromDays(keptDays), Start.AddDays(today), CancellationToken.None);
    }

    public Task<CheckResult> CheckAsync() => new TargetCheck(Target, Progress).RunAsync(CancellationToken.None);

    public void FlipBit(string name, Index position)
    {
        byte[] bytes = File.ReadAllBytes(PathOf(name));
        bytes[position] ^= 1;
        File.WriteAllBytes(PathOf(name), bytes);
    }

    public async ValueTask DisposeAsync()
    {
        await Progress.DisposeAsync();
        Target.Dispose();
        _root.Dispose();
    }

    private static DateTimeOffset? RestoreOf(char server) => server == 'O' ? null : Start.AddTicks(char.ToUpperInvariant(server));
}
