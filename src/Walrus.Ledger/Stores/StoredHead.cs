using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Stores;

/// <summary>The last block of a store. A store without one is empty, or its restore did not finish.</summary>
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
    /// Starts filling an empty store. The first batch always contains row counts, so they reveal a store that was used before.
    /// </summary>
    public static StoreSession BeginNew(StoreOptions options)
    {
        StoreSession session = new(options) { IsNew = true };
        return session.Scan(Section.RowCounts, KeyFormats.U8).Any() ? throw session.Unusable("it is not empty") : session;
    }
}
