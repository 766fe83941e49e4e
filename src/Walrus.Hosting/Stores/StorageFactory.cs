using Azure.Storage.Blobs;
using Walrus.Hosting.Cloud;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;
using Walrus.Storage.Azure.Journals;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres.Journals;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;

namespace Walrus.Hosting.Stores;

/// <summary>Creates the journal and the sliver stores of the configured kinds.</summary>
internal sealed class StorageFactory(ServerOptions options)
{
    private const string LedgerContainer = "walrus-ledger";

    /// <summary>Creates the journal without opening it.</summary>
    /// <exception cref="OptionException">A connection string is malformed.</exception>
    public ILedgerJournal CreateJournal(IAppendRemarks? remarks = null) => options.Journal switch
    {
        StorageKind.Local => new LocalLedgerJournal(
            options.Hardware.OpenJournal(JournalFolder(options)),
            LocalJournalOptions.Within(options.JournalSize) with { IsShared = options.IsCluster }),
        StorageKind.Postgres => Connect(
            ServerOptions.PostgresName, () => new PostgresLedgerJournal(options.PostgresConnection!, new() { Remarks = remarks })),
        StorageKind.Azure => new AzureLedgerJournal(CreateLedgerContainer()),
        _ => new MemoryLedgerJournal(),
    };

    /// <summary>
    /// Creates the journal, or returns null if it is known to be empty. A local journal would create its folder, and a later <c>mv</c>
    /// would then move the restored folder inside it.
    /// </summary>
    public ILedgerJournal? FindJournal() => options.Journal switch
    {
        StorageKind.Memory => null,
        StorageKind.Local when !Directory.Exists(JournalFolder(options)) => null,
        _ => CreateJournal(),
    };

    /// <summary>Creates a client for the Azure container that holds the journal.</summary>
    public BlobContainerClient CreateLedgerContainer() =>
        Connect(ServerOptions.AzureName, () => options.AzureSettings.Access.Value.ConnectToBlobs(options.AzureConnection!, ForShortCalls()))
            .GetBlobContainerClient(LedgerContainer);

    /// <summary>Opens the sliver store of a node.</summary>
    /// <exception cref="OptionException">A connection string is malformed.</exception>
    public async ValueTask<ISliverStore> OpenSliversAsync(string node, CancellationToken cancellationToken) => options.Slivers switch
    {
        StorageKind.Local => await EmbeddedSliverStore.OpenAsync(
            SliverFolder(options, node), cancellationToken: cancellationToken),
        StorageKind.Azure => await new SliverAccounts(options).OpenAsync(node, cancellationToken),
        _ => new MemorySliverStore(),
    };

    /// <summary>Creates the bookmark that records how far a node's sliver store has followed the ledger.</summary>
    public ILedgerBookmark CreateBookmark(string node) => options.Slivers switch
    {
        StorageKind.Local => new LocalLedgerBookmark(SliverFolder(options, node)),
        StorageKind.Azure => new SliverAccounts(options).CreateBookmark(node),
        _ => new MemoryLedgerBookmark(),
    };

    /// <summary>Creates the record of the highest header that a node of this process has signed.</summary>
    public ILedgerBookmark CreateSignedBookmark() => CreateProcessBookmark("signed");

    /// <summary>Creates the record of the time of this process's last confirmation in each epoch.</summary>
    public ILedgerBookmark CreateConfirmedBookmark() => CreateProcessBookmark("confirmed");

    /// <summary>Creates the record of how much of this process's fee budget is spent.</summary>
    public ILedgerBookmark CreateFeeBookmark() => CreateProcessBookmark("fees");

    /// <summary>Creates the record of the last block that a cluster's process has followed.</summary>
    public ILedgerBookmark CreateFollowedBookmark() => CreateProcessBookmark("followed", isSynced: false);

    /// <summary>Creates the record of the commits that S3 has seen in a cluster's database.</summary>
    public ILedgerBookmark CreateMarkBookmark() => CreateProcessBookmark("s3-commits", isSynced: false);

    /// <summary>Creates the record of the bookmarks and waits that hold the journal's first block.</summary>
    public ILedgerBookmark CreatePruningBookmark() => CreateProcessBookmark("pruning", isSynced: false);

    private ILedgerBookmark CreateProcessBookmark(string name, bool isSynced = true) =>
        options.Data is { } data && options.Journal != StorageKind.Memory
            ? new LocalLedgerBookmark(data.Checkpoints) { FileName = name, IsSynced = isSynced }
            : new MemoryLedgerBookmark();

    /// <summary>Returns the folder of a local journal.</summary>
    public static string JournalFolder(ServerOptions options) => options.LedgerFolder ?? options.Data!.Ledger;

    /// <summary>Returns the folder that contains each node's local sliver store if <c>--disks</c> is not set.</summary>
    public static string SliverFolder(ServerOptions options) => DiskFolders.Slivers(options.DataFolder!);

    /// <summary>Returns the folder of a node's local slivers.</summary>
    public static string SliverFolder(ServerOptions options, string node) => Path.Combine(SliverFolder(options), node);

    /// <summary>
    /// Creates client options for ledger calls, whose callers wait only a few seconds. The default timeout suits large uploads, but this
    /// one is just long enough to send a block over a slow link.
    /// </summary>
    private static BlobClientOptions ForShortCalls() => new()
    {
        Retry =
        {
            NetworkTimeout = TimeSpan.FromSeconds(3),
            MaxRetries = 2,
            Delay = TimeSpan.FromMilliseconds(100),
            MaxDelay = TimeSpan.FromSeconds(1),
        },
    };

    public static T Connect<T>(string name, Func<T> connect)
    {
        try
        {
            return connect();
        }
        catch (Exception ex) when (ex is ArgumentException or FormatException)
        {
            // The original exception's message may contain a password.
            throw new OptionException($"ConnectionStrings:{name} is not a valid connection string.");
        }
    }
}
