using System.Text.Json;
using System.Text.Json.Serialization;
using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;
using Walrus.Runtime.Replication.History;
using Walrus.S3.Catalog;
using Walrus.S3.Recovery;
using Walrus.Storage;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Commits;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>Records how much of S3's change log a recovery copy contains.</summary>
/// <param name="End">The end of the copied log.</param>
/// <param name="Position">The position in the ledger's journal that matches the end of the copied log.</param>
/// <param name="Time">When the log was copied.</param>
internal sealed record CopiedNames(NameLogEnd End, long Position, DateTimeOffset Time)
{
    public const string Prefix = "names-";

    /// <summary>The version of the catalog at the end of the log. Release 1.4 did not record it.</summary>
    public CatalogVersion? Version { get; init; }

    /// <summary>The state of the server at the end of the log. Release 1.4 did not record it.</summary>
    public CommitStamp Stamp { get; init; }

    /// <summary>The segments whose records have parts of the log, in order. The log's own file has holes there.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<SegmentEnd>? Segments { get; init; }

    /// <summary>Orders the copies of one catalog from old to new.</summary>
    public static IComparer<CopiedNames> ByAge { get; } = Comparer<CopiedNames>.Create(Compare);

    public static string FileOf(NameLogEnd end) => Prefix + Path.GetFileName(end.Log);

    private static int Compare(CopiedNames left, CopiedNames right)
    {
        if (left.Position != right.Position)
            return left.Position.CompareTo(right.Position);

        // Release 1.5 counts no runs, and an operator may have gone back to it. Only the catalog can then tell which copy is later.
        bool isMixed = (left.Stamp.Run == 0) != (right.Stamp.Run == 0);
        if (isMixed && (left.Version, right.Version) is ({ } first, { } second) && first != second)
            return first.IsBefore(second) ? -1 : 1;
        return (left.Stamp, left.Time).CompareTo((right.Stamp, right.Time));
    }
}

/// <summary>
/// Marks where a recovery copy's files end. Any bytes beyond that point are not part of the copy. The mark is written only after the
/// ledger's journal and S3's catalog have been copied, so it always points to matching versions of the two. The commit log may continue it.
/// </summary>
/// <param name="Position">The number of journal records.</param>
/// <param name="Block">The header of the last block, in BCS.</param>
/// <param name="Disks">The server's record of its disks, as JSON.</param>
/// <param name="Founding">A cluster's genesis and imported keys, encrypted with the cluster's secret.</param>
internal sealed record CopyMark(long Position, byte[] Block, DateTimeOffset Time, CopiedNames? Names, string? Disks, byte[]? Founding)
{
    private const int FirstFormat = 1, SegmentFormat = 2;
    private const string FileName = "mark";

    /// <summary>Release 1.5 refuses a mark that lists segments. It would otherwise take the copy for damaged.</summary>
    public int Format => Names?.Segments is null ? FirstFormat : SegmentFormat;

    /// <summary>The state of the server, which the next record of the commit log builds on. Release 1.4 did not record it.</summary>
    public CommitStamp Stamp { get; init; }

    /// <summary>The <c>ServerMode</c> of the data folder. The commit log and releases before 2.0 do not record it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Mode { get; init; }

    /// <summary>Whether the operator has turned <c>--keys-on-disks</c> off. The commit log does not record it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool NoKeysOnDisks { get; init; }

    [JsonIgnore]
    public BlockHeader Head => BcsFormat.FromBytes<BlockHeader>(Block);

    /// <summary>
    /// Returns whether the folder has a saved <c>CopyMark</c>. The answer comes from the file system's cache, so a sleeping disk stays
    /// asleep.
    /// </summary>
    public static bool Exists(RecoveryFolder folder) =>
        File.Exists(Path.Combine(folder.Copy, $"{FileName}-0")) || File.Exists(Path.Combine(folder.Copy, $"{FileName}-1"));

    public static ILedgerBookmark FileOn(IStorageDevice device) =>
        new LocalLedgerBookmark(device.Location) { FileName = FileName, IsSynced = true, OpenDevice = _ => device };

    /// <summary>Reads where a recovery copy ends. Returns null if that record is missing or damaged.</summary>
    public static async Task<CopyMark?> ReadAsync(IStorageDevice device, CancellationToken cancellationToken) =>
        await FileOn(device).ReadAsync(cancellationToken) is { } json ? Parse(json, device.Location) : null;

    public static CopyMark Parse(ReadOnlyMemory<byte> json, string folder) =>
        JsonSerializer.Deserialize<Versioned>(json.Span, JsonSerializerOptions.Web) is { Format: FirstFormat or SegmentFormat }
            ? JsonSerializer.Deserialize<CopyMark>(json.Span, JsonSerializerOptions.Web)!
            : throw new StorageFormatException($"The recovery copy in {folder} was written by a newer release.");

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, JsonSerializerOptions.Web);

    /// <summary>Returns whether a journal contains all records of this recovery copy, or did before it was pruned.</summary>
    public async Task<bool> IsPartOfAsync(ILedgerJournal journal, CancellationToken cancellationToken)
    {
        if (await journal.GetHeadAsync(cancellationToken) < Position)
            return false;
        return await JournalBlocks.HasAsync(journal, Head, cancellationToken);
    }

    private sealed record Versioned(int Format);
}
