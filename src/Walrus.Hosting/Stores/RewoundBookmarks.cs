using Walrus.Core.Bcs;
using Walrus.Core.Files;
using Walrus.Hosting.Options;
using Walrus.Ledger.Blocks;

namespace Walrus.Hosting.Stores;

/// <summary>
/// Records, in the data folder, the bookmarks that were rewound by a restore. The bookmark on a disk that was read-only or missing during
/// the restore still refers to a lost block, which is then treated as the last block of the restored ledger. The same applies to the
/// bookmark of a node that another process hosts.
/// </summary>
internal sealed class RewoundBookmarks
{
    private readonly string? _file;
    private readonly Dictionary<BlockHeader, BlockHeader> _targets = [];

    /// <exception cref="OptionException">The file is damaged.</exception>
    public RewoundBookmarks(ServerOptions options)
    {
        _file = options.Data?.RewoundBookmarks;
        try
        {
            foreach (string line in File.Exists(_file) ? File.ReadAllLines(_file) : [])
            {
                BcsReader reader = new(Convert.FromHexString(line));
                BlockHeader lost = reader.Value<BlockHeader>();
                _targets[lost] = reader.Value<BlockHeader>();
            }
        }
        catch (Exception ex) when (ex is FormatException or BcsException)
        {
            throw new OptionException($"{_file} is damaged. Delete it, and start again.");
        }
    }

    /// <summary>Returns the block to which the bookmark was rewound, or the bookmark itself if it was not rewound.</summary>
    public BlockHeader Correct(BlockHeader bookmark) => _targets.GetValueOrDefault(bookmark, bookmark);

    /// <summary>Durably records that these bookmarks were rewound to the end of the ledger. Returns false without a data folder.</summary>
    public bool TrySave(IReadOnlyCollection<BlockHeader> lost, BlockHeader end)
    {
        if (_file is null)
            return false;
        IEnumerable<BlockHeader> rewoundBefore = _targets.Keys.Where(earlier => lost.Contains(_targets[earlier]));
        foreach (BlockHeader bookmark in rewoundBefore.Concat(lost).ToList())
            _targets[bookmark] = end;
        DurableFile.Replace(_file, string.Concat(_targets.Select(static pair => $"{ToHex(pair.Key)}{ToHex(pair.Value)}\n")));
        return true;
    }

    private static string ToHex(BlockHeader block) => Convert.ToHexStringLower(BcsFormat.ToBytes(block));
}
