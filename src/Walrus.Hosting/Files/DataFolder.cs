using Walrus.Runtime.Operations.History;
using Walrus.Runtime.Operations.Outlook;

namespace Walrus.Hosting.Files;

/// <summary>
/// Names everything in a server's data folder, and says who writes and who removes it. Nothing is removed unless it says so here. The
/// folder may also be a disk, whose paths are in <c>DiskFolders</c> and <c>RecoveryFolder</c>. Commands share the files of
/// <c>walrus serve</c>, so <c>ServedFolder</c> names those.
/// </summary>
internal sealed record DataFolder(string Root)
{
    public const string GrainStateName = "grains.db";

    // The markers that decide a start. Two more are outside the data folder: a restore writes `restored` beside the journal, and
    // `taken-over` on each disk from which it has rebuilt the folder.

    /// <summary>
    /// The keys belong to a founding that was interrupted, not to a network whose ledger is lost. <c>GenesisSource</c> sets it before it
    /// writes keys, and <c>ServerProcess</c> clears it once the journal has the genesis.
    /// </summary>
    public Marker Founding => new(Of("founding"));

    /// <summary>The folder refuses <c>--dev true</c>. A start or a restore sets this marker or the next, and clears the other.</summary>
    public Marker ForProduction => new(Of("for-production"));

    /// <summary>
    /// A start without <c>--dev</c> may be for development. The folder remembers its mode, because a server that guessed at each start
    /// would hand out its root key after one forgotten option. A folder that has lost its marker counts as production.
    /// </summary>
    public Marker ForDevelopment => new(Of("for-development"));

    /// <summary>The time of the last restore that a start has handled. A start writes it.</summary>
    public string LastRestore => Of("last-restore");

    /// <summary>The nodes must still learn of a restore. A start sets it, and it is cleared once every node has saved its state.</summary>
    public Marker GracePending => new(Of("grace-pending"));

    /// <summary>The operator has given <c>--take-over</c>. A restore or a start sets it. It is cleared with the marker above.</summary>
    public Marker TookOver => new(Of("took-over"));

    /// <summary>
    /// The PostgreSQL database of S3's names that a restore has used, or nothing. A restore into a new folder writes it, and the first
    /// start with such a database removes it.
    /// </summary>
    public string RestoredNames => Of("restored-names");

    /// <summary>The target from which a restore brings the blobs back. The restore writes it, and <c>RefillJob</c> removes it.</summary>
    public string RefillSource => Of("refill-source");

    /// <summary>The recovery copies and take-overs that the operator has given up. A restore or a start adds to it.</summary>
    public string DiscardedCopies => Of("discarded-copies");

    /// <summary>The bookmarks that a start has rewound, for the disks that missed that. A start adds to it.</summary>
    public string RewoundBookmarks => Of("rewound-bookmarks");

    /// <summary>
    /// S3 must not move files, so that the operator can still put the old disks back. A start with <c>--disks-were-replaced</c> sets it.
    /// <c>ReplacementMonitor</c> clears it once the nodes have healed, or the operator does.
    /// </summary>
    public Marker DisksReplaced => new(Path.GetFullPath(Of("disks-replaced")));

    /// <summary><c>KeyShares</c> sets it for <c>--keys-on-disks false</c>, and clears it for <c>true</c>.</summary>
    public Marker NoKeysOnDisks => new(Of("no-keys-on-disks"));

    /// <summary>
    /// The database of this connection string had a synchronous standby. <c>StandbyMemory</c> sets it, and clears it if
    /// <c>--postgres-standby</c> says that none is expected.
    /// </summary>
    public Marker HadStandby(string database) => new(Of($"had-standby-{database}"));

    // What the server needs. A restore writes the keys, the ledger, the checkpoints, S3's folder and the record of the disks, and moves
    // aside what it replaces.

    /// <summary>The key files, unless <c>--keys</c> names another folder. <c>KeyRing</c> writes them.</summary>
    public string Keys => Of("keys");

    /// <summary>The next three folders, and the local journal unless an option names another place for it.</summary>
    public string Ledger => Of("ledger");

    /// <summary>The ledger's store. <c>StateFolder</c> writes it, and discards it if it is damaged.</summary>
    public string State => Path.Combine(Ledger, "state");

    /// <summary>The event log, which the replica writes and trims. It exists once a server has run here.</summary>
    public string Events => Path.Combine(Ledger, "events");

    /// <summary>The outcomes of transactions and proposals. They are written, trimmed and deleted with the events.</summary>
    public string Receipts => Path.Combine(Events, "receipts");

    /// <summary>The ledger's snapshots. The replica writes and prunes them, and a start removes those of lost blocks.</summary>
    public string Snapshots => Path.Combine(Ledger, "snapshots");

    /// <summary>The snapshots that the committee signs. They are written and removed like the others.</summary>
    public string EpochSnapshots => Path.Combine(Snapshots, "epochs");

    /// <summary>The signatures of the epochs' snapshots. They are written and removed with those.</summary>
    public string SnapshotCertificates => Path.Combine(Snapshots, "certificates");

    /// <summary>Signed checkpoints, hand-overs and the process's own bookmarks. A start removes the checkpoints of lost blocks.</summary>
    public string Checkpoints => Of("checkpoints");

    /// <summary>This process's votes, where the committee orders. <c>ConsensusLoop</c> writes them.</summary>
    public string Consensus => Of("consensus");

    /// <summary>S3's folder. Its catalog writes <c>names.db</c> there, and loads and removes a restore's <c>recovered-names</c>.</summary>
    public string S3 => Of("s3");

    /// <summary>The <c>DiskRecord</c>, which <c>ProcessDisks</c> writes.</summary>
    public string Disks => Of("disks.json");

    /// <summary>The number of the server's last run, which orders its recovery copies. <c>RunCounter</c> writes it.</summary>
    public string LastRun => Of("last-run");

    /// <summary>The indexes of the stores on the disks. <c>ProcessDisks</c> opens them, and removes those that no disk needs.</summary>
    public string Indexes => Of("indexes");

    /// <summary>The state of grains, which Orleans writes. <c>GrainStateFile</c> moves a damaged one aside.</summary>
    public string GrainState => Of(GrainStateName);

    /// <summary>The node that this folder hosts in a cluster with a secret. <c>ClusterEntry</c> writes it.</summary>
    public string NodeName => Of("node-name");

    /// <summary>The last <c>--capacity</c> of each node. <c>CapacityOptionFile</c> writes it.</summary>
    public string Capacity => Of("capacity.txt");

    /// <summary>Uploads in progress, which the gateway and S3 write and remove. A start removes abandoned ones.</summary>
    public string Spool => Of("spool");

    /// <summary>Readers' vouchers. The gateway writes them, and removes those that it has settled.</summary>
    public string Vouchers => Of("vouchers");

    /// <summary>The tokens that have paid. A gateway without a cluster's database writes them, and removes old ones.</summary>
    public string SpentTokens => Of("spent-tokens");

    /// <summary>The transcripts of challenges. <c>TranscriptKeeper</c> writes them, and removes old ones.</summary>
    public string Challenges => Of("challenges");

    /// <summary>The keeper's index of its chain and its staged uploads, which it writes and removes.</summary>
    public string Keeper => Of("keeper");

    // What only informs. The server works without these files.

    /// <summary>S3's address and root key, for commands. <c>S3Host</c> writes it at each start.</summary>
    public string S3Environment => Of("s3.env");

    /// <summary>The cluster's secret, which a restore from a target writes for the operator, who removes it.</summary>
    public string RestoredSecret => Of("cluster-secret.env");

    /// <summary>Tells a backup that S3 has never been used. <c>S3Host</c> writes it at a stop, and removes it at a start.</summary>
    public string S3Unused => Of("s3-unused");

    /// <summary>The names of the committee's nodes, so that a recovery can say which are absent. <c>DatabaseWatch</c> writes it.</summary>
    public string Committee => Of("committee.txt");

    /// <summary>The <c>BackupRecord</c>, which a backup or a restore writes.</summary>
    public string LastBackup => Of("last-backup");

    /// <summary>The readings behind the forecasts. <c>OutlookHistory</c> writes them.</summary>
    public string Outlook => Of(OutlookHistory.FileName);

    /// <summary>The process's incidents and its index of epochs, from <c>HistoryJob</c>, and the book of <c>Notifier</c>.</summary>
    public HistoryFolder History => new(Of("incidents.json"), Of("epochs.index")) { NoticeFile = Of("notices.json") };

    /// <summary>The index of a node's slivers in Azure, which its store writes. It exists once this folder has opened them.</summary>
    public string AzureIndex(string node) => Path.Combine(Root, "azure-index", node);

    /// <summary>The path that a restore records for a disk that it was not given. Nothing creates it.</summary>
    public string LostDisk(int number) => Of($"lost-disk-{number}");

    private string Of(string name) => Path.Combine(Root, name);
}
