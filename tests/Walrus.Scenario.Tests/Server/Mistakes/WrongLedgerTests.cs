using Walrus.Core.Identifiers;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Mistakes;

/// <summary>Tests that a server that is started with the wrong ledger for its slivers explains the problem and changes nothing.</summary>
public sealed class WrongLedgerTests(PostgresServer postgres)
{
    private const int Blobs = 10;

    [Fact]
    public async Task Starting_with_the_wrong_ledger_folder_loses_no_blobs()
    {
        using TemporaryFolder data = new(), backups = new();
        await AssertNothingIsLostAsync(data.Path, folder => new LocalLedgerPlace(folder, backups.Path));
        await new MistakenNetwork(data.Path, new LocalLedgerPlace(data.Path, backups.Path))
            .AssertRefusedAsync("The ledger in memory is empty", "--journal", "memory");
        await AssertOlderSliversCountAsync(data.Path, backups.Path);
    }

    [Fact]
    [Needs(Tool.Postgres)]
    public async Task Starting_with_the_wrong_database_loses_no_blobs()
    {
        using TemporaryFolder data = new();
        LedgerPlace place = await PostgresLedgerPlace.CreateAsync(postgres);
        await AssertNothingIsLostAsync(data.Path, _ => place);
    }

    [Fact]
    [Suite(Suite.Backups)]
    [Needs(Tool.Azurite)]
    public async Task Starting_with_the_wrong_storage_account_loses_no_blobs()
    {
        using TemporaryFolder data = new();
        await using AzuriteServer azurite = new();
        LedgerPlace place = new AzureLedgerPlace(await azurite.GetConnectionStringAsync());
        await AssertNothingIsLostAsync(data.Path, _ => place);
    }

    private static async Task AssertNothingIsLostAsync(string data, Func<string, LedgerPlace> placeOf)
    {
        LedgerPlace place = placeOf(data);
        MistakenNetwork network = new(data, place);
        List<BlobId> blobs = await network.StoreAsync(Blobs / 2, seed: 1);
        await place.SaveAsync("older");
        blobs.AddRange(await network.StoreAsync(Blobs / 2, seed: 2));
        await place.SaveAsync("right");
        await place.RemoveAsync();
        using TemporaryFolder other = new();
        await new MistakenNetwork(other.Path, placeOf(other.Path)).StoreAsync(1, seed: 3);
        await placeOf(other.Path).SaveAsync("other");

        await place.RemoveAsync();
        await network.AssertRefusedAsync("is empty");
        await place.EmptyAsync();
        await network.AssertRefusedAsync("is empty");
        await place.RestoreAsync("other");
        await network.AssertRefusedAsync("belongs to network");
        await place.RestoreAsync("older");
        await network.AssertRefusedAsync("ends at block");

        await place.RestoreAsync("right");
        await network.AssertReadableAsync(blobs);
        await AssertGoesOnFromBackupAsync(network, place, blobs);
    }

    /// <summary>Asserts that the network continues from an older backup after the operator has confirmed the restore once.</summary>
    private static async Task AssertGoesOnFromBackupAsync(MistakenNetwork network, LedgerPlace place, List<BlobId> blobs)
    {
        await place.RestoreAsync("older");
        await network.AssertReadableAsync(blobs[..(Blobs / 2)], "--ledger-was-restored");
        List<BlobId> later = await network.StoreAsync(1, seed: 4);
        await network.AssertReadableAsync([.. blobs[..(Blobs / 2)], .. later]);
    }

    /// <summary>Asserts that slivers without a bookmark, as earlier releases stored them, also prevent a start with a new ledger.</summary>
    private static async Task AssertOlderSliversCountAsync(string data, string backups)
    {
        foreach (string bookmark in Directory.EnumerateFiles(Path.Combine(data, "slivers"), "ledger-*", SearchOption.AllDirectories))
            File.Delete(bookmark);
        Directory.Delete(Path.Combine(data, "checkpoints"), recursive: true);
        LocalLedgerPlace place = new(data, backups);
        await place.RemoveAsync();
        await new MistakenNetwork(data, place).AssertRefusedAsync("belong to an older network");
    }
}
