using Walrus.Client.Files;
using Walrus.Client.Text;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Hosting.Recovery.Keys;
using Walrus.Hosting.Stores;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Recovery;

/// <summary>Finds the keys that <c>walrus restore --from-disks</c> needs.</summary>
internal static class RecoveredKeys
{
    /// <summary>
    /// Rebuilds the keys from the key shares on the disks, and adds the keys from the backup archive if one is given. Finding no keys is an
    /// error unless the server already has a cluster secret, a seed or key files.
    /// </summary>
    /// <exception cref="BackupException">No keys were found, or the archive is from another network.</exception>
    public static async Task<KeyFiles> FindAsync(ServerOptions options, string network, BackupArchive? archive, ProgressLog progress)
    {
        if (archive is not null && archive.Manifest.Network != network)
            throw Restore.Refuse($"The backup is from network {archive.Manifest.Network}, but the disks belong to {network}.");

        List<KeyShare>[] disks = await Task.WhenAll(RecoveryFolder.List(options).Select(folder => ReadAsync(folder, network, progress)));
        KeyFiles keys = KeyShare.Combine(disks.SelectMany(static shares => shares));
        keys.HasCurrentSettings = keys.ContainsKey(ServedFolder.SettingsName);
        keys.AddOlder(archive?.ReadKeys() ?? []);
        if (keys.Count > 0 || options is not { ClusterSecret: null, Seed: null } || KeyFiles.Read(options.KeysFolder).Count > 0)
            return keys;

        string cause = ExplainAbsence(holders: disks.Count(static shares => shares.Count > 0));
        throw Restore.Refuse(
            $"{cause} The latest backup has the keys, so add its archive as FILE, or --from TARGET --encryption-key-file KEY.");
    }

    /// <summary>
    /// Warns of the nodes that were added after the backup of the keys. This is no refusal, because such a node may never have joined, and
    /// the other nodes have the data.
    /// </summary>
    public static void WarnOfMissingNodes(ServerOptions options, KeyFiles keys, DiskRecord record, ProgressLog progress)
    {
        if (options is not { ClusterSecret: null, Seed: null })
            return;
        KeyFiles present = KeyFiles.Read(options.KeysFolder);
        string[] missing =
        [
            .. from node in record.Disks.SelectMany(static disk => disk.Nodes).Distinct()
               let file = $"{node}.account.key"
               where !keys.ContainsKey(file) && !present.ContainsKey(file)
               select node,
        ];
        if (missing is [])
            return;
        progress.Warn(
            $"The keys of {HumanText.Names(missing)} are missing. A node that has joined stays down without them. If a later backup has "
            + "them, repeat this command with that backup and --only keys, before you start the server.");
    }

    /// <summary>
    /// If the copies of a key file differ, chooses the key that was used most recently on the ledger. The files alone cannot show which
    /// copy is damaged, because a key with a flipped bit still looks valid.
    /// </summary>
    public static async Task ChooseAsync(KeyFiles keys, KeptJournal ledger, ProgressLog progress, CancellationToken cancellationToken)
    {
        Candidate[] candidates =
        [
            .. from name in keys.Keys
               let contents = keys.ListContents(name)
               where contents.Length > 1
               from content in contents
               select new Candidate(name, content),
        ];
        if (candidates is [])
            return;

        await FindUsesAsync(candidates, ledger, progress, cancellationToken);
        string place = ledger.First == ILedgerJournal.Whole ? "the ledger" : "the ledger, from its signed snapshot on,";
        foreach (IGrouping<string, Candidate> file in candidates.GroupBy(static candidate => candidate.Name))
        {
            Candidate chosen = file.MaxBy(static candidate => candidate.LastUse)!;
            keys.Prefer(file.Key, chosen.Content);
            bool isDecided = file.Count(candidate => candidate.LastUse == chosen.LastUse) == 1;
            string choice = isDecided ? $"the one that {place} has used last" : "the newest one";
            string others = file.Key + KeyFiles.ReplacedSuffix;
            progress.Warn($"{file.Key} has had several contents. It gets {choice}, and the files {others}* have the others.");
        }
    }

    /// <summary>A key in the state of the signed snapshot counts as used by the first block that is kept.</summary>
    private static async Task FindUsesAsync(
        Candidate[] candidates, KeptJournal ledger, ProgressLog progress, CancellationToken cancellationToken)
    {
        IAsyncEnumerable<JournalRecord> state =
            ledger.Beginning.Part(BeginningPart.Snapshot).Select(frame => new JournalRecord(ledger.First, frame));
        long count = 0;
        await foreach (JournalRecord record in state.Concat(ledger.Records).WithCancellation(cancellationToken))
        {
            progress.Report($"Compared the keys with {++count:N0} records of the ledger", cancellationToken);
            foreach (Candidate candidate in candidates.Where(candidate => candidate.IsIn(record.Bytes)))
                candidate.LastUse = Math.Max(candidate.LastUse, record.Position + 1);
        }
    }

    /// <param name="holders">The number of disks with a readable share of this network's keys.</param>
    private static string ExplainAbsence(int holders)
    {
        if (holders > 0)
        {
            return $"{HumanText.Count(holders, "disk has", "disks have")} a share of the keys, but no two shares fit together. "
                + "Add more disks.";
        }

        return "No disk has a readable share of the keys. The server writes none to the data folder's own disk, or with "
            + "--keys-on-disks false.";
    }

    private static async Task<List<KeyShare>> ReadAsync(RecoveryFolder folder, string network, ProgressLog progress)
    {
        if (!Directory.Exists(folder.Keys))
            return [];
        try
        {
            Dictionary<string, KeyShare?> files = await KeyShare.ReadAllAsync(new LocalDevice(folder.Keys));
            return [.. files.Values.OfType<KeyShare>().Where(share => share.Network == network)];
        }
        catch (Exception ex) when (RecoveryFolder.IsDiskFault(ex))
        {
            progress.Warn($"The share of the keys in {folder.Keys} cannot be read. {ex.Message}");
            return [];
        }
    }

    private sealed class Candidate(string name, byte[] content)
    {
        private readonly ReadOnlyMemory<byte>[] _forms = KeyFiles.ListPublicForms(name, content);

        public string Name => name;

        public byte[] Content => content;

        /// <summary>The number of the last journal record that refers to this key, or 0 if there is none.</summary>
        public long LastUse { get; set; }

        public bool IsIn(ReadOnlyMemory<byte> record) => Array.Exists(_forms, form => record.Span.IndexOf(form.Span) >= 0);
    }
}
