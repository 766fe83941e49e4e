using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Stores;

/// <summary>
/// Reads and writes the header of the latest block in a store. If a store has no header, it is empty or only partly restored.
/// </summary>
internal static class StoredHead
{
    /// <summary>
    /// The layout version. Increment it when a section, a value format or an index rule changes. Stores with other versions are rebuilt.
    /// </summary>
    public const byte LayoutVersion = 1;

    private static readonly byte[] Key = [(byte)Section.Head];
    private static readonly ValueFormat<BlockHeader> Format = new(BlockHeader.Read, static (header, w) => header.Write(w));

    /// <summary>Writes the head along with all unsaved changes.</summary>
    public static void Save(StoreSession session, BlockHeader header)
    {
        session.Put(Key, [LayoutVersion, .. BcsFormat.ToBytes(header)]);
        session.Save();
    }

    public static BlockHeader Read(StoreSession session, NetworkId network)
    {
        if (session.Find(Key) is not [byte version, .. byte[] bytes])
            throw session.Unusable("it is empty or incomplete");
        if (version != LayoutVersion)
            throw session.Unusable($"it has layout {version}, and this release uses layout {LayoutVersion}");
        BlockHeader header = session.Decode(bytes, Format);
        return header.Network == network ? header : throw session.Unusable($"it belongs to network {header.Network}, not {network}");
    }

    /// <summary>
    /// Starts a session that fills an empty store, and throws if the store has been used. A used store is recognized by its row counts,
    /// which the first batch always writes.
    /// </summary>
    public static StoreSession BeginNew(StoreOptions options)
    {
        StoreSession session = new(options) { IsNew = true };
        return session.Scan(Section.RowCounts, KeyFormats.U8).Any() ? throw session.Unusable("it is not empty") : session;
    }
}
