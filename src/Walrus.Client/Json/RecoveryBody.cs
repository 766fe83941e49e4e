using System.ComponentModel;
using Walrus.Client.Text;

namespace Walrus.Client.Json;

/// <summary>
/// Describes whether a lost data folder or cluster database could be rebuilt from a process's disks, or would need a backup.
/// </summary>
internal sealed record RecoveryBody(
    [Description("ready: the disks have the data folder; needs_keys: also a backup of the keys; needs_backup: no separate disks; "
        + "behind: no copy is current; cluster: the process copies only the ledger.")]
    string State,
    [Description("The disks whose recovery copy is at most five seconds old.")] int Copies,
    [Description("The disks with a share of the current keys. Any two are enough, or a server's only disk.")] int KeyShares,
    [Description("The age of the last backup that was taken with this data folder; null if none is recorded.")] long? BackupSecondsAgo,
    [Description("Whether the device of the data folder has slivers. Its loss then also counts against diskTolerance.")] bool HasSlivers)
{
    public const string Ready = "ready", NeedsKeys = "needs_keys", NeedsBackup = "needs_backup", Behind = "behind", Cluster = "cluster";

    [Description("The age of the last complete backup, with the contents of all files; null if the process knows of none.")]
    public long? CompleteBackupSecondsAgo { get; init; }

    /// <summary>The number of key shares needed to reconstruct the keys of a server with several disks.</summary>
    public const int SharesNeeded = 2;

    /// <param name="sliverMargin">The number of disks that can fail without losing blobs.</param>
    public string Describe(int sliverMargin) => DescribeLoss(AfterLoss(sliverMargin));

    /// <param name="sliverMargin">The number of disks that can fail without losing blobs.</param>
    public bool NeedsNoBackup(int sliverMargin) => State == Cluster ? Copies > 0 : State == Ready && AfterLoss(sliverMargin) >= 0;

    private int AfterLoss(int sliverMargin) => HasSlivers ? sliverMargin - 1 : sliverMargin;

    private string DescribeLoss(int sliverMargin) => State switch
    {
        Ready or NeedsKeys when sliverMargin < 0 =>
            "Losing the data folder's disk may lose blobs, because the others have too few slivers.",
        Ready => $"The data folder can be rebuilt from the disks. {DescribeCopies(Math.Min(sliverMargin, KeyShares - SharesNeeded))}",
        NeedsKeys => $"The data folder can be rebuilt only with a backup of its keys. {DescribeCopies(sliverMargin)}",
        Behind => "No disk has a current copy of the data folder, so its latest changes would be lost with it.",
        _ => "The data folder needs a backup. To be rebuilt without one, it needs another disk with slivers.",
    };

    private string DescribeCopies(int otherMargin)
    {
        int margin = Math.Min(otherMargin, Copies - 1);
        string spare = margin > 0 ? HumanText.Count(margin, "more disk") : "no other disk";
        return $"{HumanText.Count(Copies, "disk has", "disks have")} a current copy, and {spare} may fail.";
    }
}
