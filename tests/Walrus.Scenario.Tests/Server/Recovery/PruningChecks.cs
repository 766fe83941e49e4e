using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Hosting.Files;
using Walrus.Runtime.Replication.Joining;
using Walrus.Runtime.Replication.Pruning;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;

namespace Walrus.Scenario.Tests.Server.Recovery;

internal static class PruningChecks
{
    /// <summary>Runs the job that prunes the journal, and returns what it reports.</summary>
    public static async Task<JournalBody> SettleJournalAsync(this IServiceProvider server)
    {
        await server.Job("journal_pruning").SettleAsync(TestContext.Current.CancellationToken);
        return server.GetRequiredService<JournalPruner>().Status!;
    }

    public static Task WaitForSignedSnapshotAsync(this IServiceProvider server) => Until(
        "this epoch's snapshot is signed",
        () => server.GetRequiredService<EpochSnapshots>().Offer?.Summary.Epoch
            == server.GetRequiredService<LedgerReplica>().Read(static machine => machine.Epoch));

    /// <summary>Waits until the journal begins after the given block, and returns its first one.</summary>
    public static async Task<ulong> PruneAsync(this IServiceProvider server, ulong beyond = 1)
    {
        JournalBody? journal = null;
        await Until(
            "the journal is pruned", async () => (journal = await server.SettleJournalAsync()).FirstBlock > beyond,
            () => $"{journal?.Describe()}");
        return journal!.FirstBlock;
    }

    /// <summary>Waits until the journals in some folders have no file from before the data folder's beginning.</summary>
    public static Task WaitForPrunedCopiesAsync(string data, IEnumerable<string> copies) => Until(
        "the copies are pruned",
        () => copies.All(copy => Directory.Exists(copy) && LayoutOf(copy) is { Obsolete: [] } layout
            && layout.First == LayoutOf(new DataFolder(data).Ledger).First));

    /// <summary>Flips a byte in the second half of the matching file whose name is the last.</summary>
    public static void DamageNewest(string folder, string pattern)
    {
        string path = Directory.GetFiles(folder, pattern).Max(StringComparer.Ordinal)!;
        using FileStream file = new(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        long offset = file.Position = file.Length * 3 / 4;
        int value = file.ReadByte();
        file.Position = offset;
        file.WriteByte((byte)~value);
    }

    private static JournalLayout LayoutOf(string folder) => JournalLayout.Of(new LocalDevice(folder));
}
