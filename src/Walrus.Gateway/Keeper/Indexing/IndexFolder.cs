using System.Globalization;
using System.Text;
using Walrus.Core.Files;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;

namespace Walrus.Gateway.Keeper.Indexing;

/// <summary>
/// The keeper's state folder. It caches chain events and uploads so that they need not be fetched again, but no payment decision depends on
/// it. Each order and endowment has a subfolder of small files that are written once.
/// </summary>
internal sealed class IndexFolder(KeeperDependencies parts)
{
    public const string Orders = "orders", Endowments = "endowments";

    /// <summary>
    /// The names of the files that hold the event data, the settled marker, the reason for declining, and a collection's blob list.
    /// </summary>
    public const string Event = "event", Settled = "settled", Declined = "declined", Listed = "listed";

    /// <summary>The names of the files that hold an endowment's first claim and its first claim at the current rate.</summary>
    public const string Claimed = "claimed", ClaimedAtRate = "claimed-at-rate";

    private readonly string _root = Path.Combine(parts.Folder, $"{parts.Settings.Escrow}-{parts.Settings.Key.Address}");

    private string CursorFile => Path.Combine(_root, "cursor");

    public static byte[]? FindNote(string folder, string note) =>
        Path.Combine(folder, note) is var file && File.Exists(file) ? File.ReadAllBytes(file) : null;

    public static void Record(string folder, string note, ReadOnlySpan<byte> bytes)
    {
        if (!File.Exists(Path.Combine(folder, note)))
            DurableFile.Create(Path.Combine(folder, note), bytes);
    }

    public static void Delete(string folder)
    {
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
    }

    public string Of(string kind, Bytes32 id) => Path.Combine(_root, kind, Hex.Of(id));

    public Bytes32[] List(string kind) => Path.Combine(_root, kind) is var folder && Directory.Exists(folder)
        ? [.. Directory.EnumerateDirectories(folder).Select(static entry => Hex.FindWord(Path.GetFileName(entry))).OfType<Bytes32>()]
        : [];

    /// <summary>Returns the last block whose events have been recorded, or null if the cursor file is missing or corrupt.</summary>
    public ChainBlock? FindCursor()
    {
        string[] fields = File.Exists(CursorFile) ? File.ReadAllText(CursorFile).Split(' ') : [];
        if (fields.Length < 2 || Parse(fields[0]) is not { } number || Hex.FindWord(fields[1]) is not { } hash)
            return null;
        // Release 1.1 did not save the block time.
        return new ChainBlock(number, hash, Parse(fields.ElementAtOrDefault(2)) ?? 0, BaseFee: 0);

        static ulong? Parse(string? digits) => ulong.TryParse(digits, CultureInfo.InvariantCulture, out ulong value) ? value : null;
    }

    public void SaveCursor(ChainBlock block)
    {
        DurableFile.CreateFolder(_root);
        string text = FormattableString.Invariant($"{block.Number} {Hex.Of(block.Hash)} {block.Time}");
        DurableFile.Replace(CursorFile, file => file.Write(Encoding.UTF8.GetBytes(text)));
    }

    /// <summary>Deletes the state that was read from the chain. Uploads are kept, because their orders may reappear.</summary>
    public void ForgetEvents()
    {
        DurableFile.CreateFolder(_root);
        File.Delete(CursorFile);
        Delete(Path.Combine(_root, Endowments));
        foreach (Bytes32 id in List(Orders))
        {
            File.Delete(Path.Combine(Of(Orders, id), Event));
            File.Delete(Path.Combine(Of(Orders, id), Settled));
        }
    }
}
