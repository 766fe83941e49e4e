using Walrus.Benchmarks.Ledger;
using Walrus.Benchmarks.Network;
using Walrus.Benchmarks.S3;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Founding;
using Walrus.Runtime.Replication;
using Walrus.Storage.Journals;
using Walrus.Storage.Slivers.Embedded;

namespace Walrus.Benchmarks.Aged;

/// <summary>
/// Builds the data folder of a server with millions of blobs. A real server creates the network, and the blobs are then written directly to
/// its journal, its sliver stores and the S3 database.
/// </summary>
internal sealed record AgedNetwork(string Folder, int Blobs, int Port, string Program)
{
    public const int Nodes = 4, Shards = 10;
    public const string Bucket = "aged";

    /// <summary>
    /// The number of S3 blobs that originally ended at <see cref="FormerEnd"/> and were then extended. The same number of other blobs end
    /// at <see cref="Expiry"/>.
    /// </summary>
    public const int Cohort = 40_000;

    public static readonly Epoch FormerEnd = new(3), Expiry = new(4);

    /// <summary>The end epoch of the S3 blobs. They become due for renewal one epoch after <see cref="Expiry"/>.</summary>
    public static readonly Epoch End = new(31);

    private const int BlobsPerBlock = 1000, SegmentBytes = 1 << 20;

    /// <summary>Starts the server with long epochs, so that the folder can be reused for weeks.</summary>
    public Task<ServerUnderTest> StartAsync() => ServerUnderTest.StartAsync(Program, Folder, Nodes, Shards, Port, "--epoch", "30d");

    public ThinS3Client CreateS3Client() => new(S3UnderTest.ReadVariables(Folder));

    /// <summary>Builds any parts of the folder that are missing. A build that was interrupted while writing slivers is resumed.</summary>
    public async Task BuildAsync()
    {
        (string registered, string complete) = (Path.Combine(Folder, "aged-ledger"), Path.Combine(Folder, "aged-slivers"));
        if (!File.Exists(registered))
        {
            await FoundAsync();
            await RegisterAsync();
            await File.WriteAllTextAsync(registered, "");
        }

        if (!File.Exists(complete))
        {
            await WriteSliversAsync();
            await File.WriteAllTextAsync(complete, "");
        }
    }

    private static IEnumerable<AgedBlob[]> Encode(IEnumerable<int> numbers, string purpose)
    {
        int done = 0;
        foreach (int[] block in numbers.Chunk(BlobsPerBlock))
        {
            yield return Array.ConvertAll(block, static number => new AgedBlob(number));
            done += block.Length;
            if (done % 100_000 == 0)
                Console.WriteLine($"{DateTime.UtcNow:T} {purpose}: {done:N0} blobs");
        }
    }

    private async Task FoundAsync()
    {
        if (Directory.Exists(Folder))
            throw new InvalidOperationException($"{Folder} exists, but has no aged network. Name a new folder.");
        await using ServerUnderTest server = await StartAsync();
        using ThinS3Client s3 = CreateS3Client();
        await s3.PutAsync($"/{Bucket}");
        (await s3.SendAsync(HttpMethod.Post, "/_walrus/snapshot")).Dispose();
        await server.StopAsync();
    }

    /// <summary>Fills the ledger and S3's database.</summary>
    private async Task RegisterAsync()
    {
        await using AgedLedger ledger = await AgedLedger.OpenAsync(Path.Combine(Folder, "ledger"));
        KeyRing keys = new(Path.Combine(Folder, "keys"), seed: null);
        using Ed25519Account s3 = Ed25519Account.FromSeed(keys.Buckets());
        using AgedCatalog catalog = new(Folder);
        foreach (AgedBlob[] blobs in Encode(Enumerable.Range(0, Blobs), "ledger"))
        {
            bool isRenewed = blobs[0].Number < Cohort;
            await ledger.StoreAsync(s3, blobs, isRenewed ? FormerEnd : End);
            if (isRenewed)
                await ledger.ExtendAsync(s3, blobs, End.Value - FormerEnd.Value);
            Array.ForEach(blobs, blob => catalog.Add(blob, End));
        }

        catalog.Commit();
        using Ed25519Account other = keys.Account(NetworkFounder.DevelopmentAccount);
        foreach (AgedBlob[] blobs in Encode(Enumerable.Range(Blobs, Cohort), "ledger"))
            await ledger.StoreAsync(other, blobs, Expiry);
        await ledger.WriteSnapshotAsync();
    }

    private async Task WriteSliversAsync()
    {
        await using LocalLedgerJournal journal = new(Path.Combine(Folder, "ledger"));
        LedgerMachine ledger = new((await LedgerFounding.FindAsync(journal, CancellationToken.None))!, new TrustingVerifier());
        Dictionary<CommitteeMember, EmbeddedSliverStore> stores = [];
        foreach (CommitteeMember member in ledger.CurrentCommittee.Members)
        {
            string folder = Path.Combine(Folder, "slivers", ledger.FindNode(member.Node)!.Name);
            stores[member] = await EmbeddedSliverStore.OpenAsync(folder, new EmbeddedStoreOptions { SegmentBytes = SegmentBytes });
        }

        // The last block of an interrupted build may be incomplete.
        int written = (int)stores.Values.Min(static store => store.GetStatistics().Blobs) - BlobsPerBlock;
        foreach (AgedBlob[] blobs in Encode(Enumerable.Range(0, Blobs + Cohort).Skip(written), "slivers"))
            await Task.WhenAll(stores.Select(node => PutAsync(node.Value, node.Key, blobs)));
        foreach (EmbeddedSliverStore store in stores.Values)
            await store.DisposeAsync();
    }

    private async Task PutAsync(EmbeddedSliverStore store, CommitteeMember member, AgedBlob[] blobs)
    {
        List<Task> writes = [];
        foreach (AgedBlob blob in blobs)
        {
            byte[] metadata = BcsFormat.ToBytes(blob.Metadata.Metadata);
            writes.Add(store.PutSliversAsync(blob.Id, metadata, blob.SliversOf(member.Shards)).AsTask());
        }

        await Task.WhenAll(writes);
        await Task.WhenAll(blobs.Select(blob => store.SetEndAsync(blob.Id, blob.Number < Blobs ? End : Expiry).AsTask()));
        await store.FlushAsync();
    }
}
