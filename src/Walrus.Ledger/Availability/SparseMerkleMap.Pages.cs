using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.State;
using Walrus.Ledger.Stores;

namespace Walrus.Ledger.Availability;

/// <content>
/// In a store, the tree is split into pages of four levels. A page refers to its child pages by hash, so every page that is read is
/// verified against the root. A map is valid only until a later map is committed.
/// </content>
internal sealed partial class SparseMerkleMap
{
    private const int LevelsPerPage = 4;

    private enum Tag : byte
    {
        Empty,
        Leaf,
        Inner,
        Link,
    }

    /// <summary>Opens the map in a store. The map is empty if the store is new.</summary>
    public static SparseMerkleMap Open(StoreSession session)
    {
        ValueFormat<Page> format = new(static (ref r) => new(ReadNode(ref r, LevelsPerPage)), static (page, w) => WriteNode(page.Top, w));
        Pages pages = new(session, new(new Page(null)), new());
        session.Mirror(Section.AvailabilityRoot, pages.Root, format);
        pages.Table.MoveTo(new(session, Section.AvailabilityPages, KeyFormats.U8.Then(KeyFormats.Hash), format, CacheShare.Large));
        return new SparseMerkleMap(pages.Root.Value.Top, pages);
    }

    /// <summary>Writes the pages that <see cref="With"/> changed to the store, and returns the map to use afterwards.</summary>
    public SparseMerkleMap Commit()
    {
        if (_pages?.Table.Parent is not { } stored)
            return this;
        _pages.Table.Commit();
        _pages.Root.Value = new Page(_root);
        return new SparseMerkleMap(_root, _pages with { Table = stored });
    }

    /// <summary>
    /// Resolves a link by loading its page from the store, and returns any other node unchanged. <paramref name="key"/> is any key whose
    /// path leads through the node.
    /// </summary>
    private Node? Load(Node? node, Bytes32 key, int depth)
    {
        if (node is not Link)
            return node;
        Node? top = _pages!.Table.Find(PlaceOf(key, depth))?.Top;
        return top?.Hash == node.Hash ? top : throw _pages.Session.Unusable("a page of the availability map is missing or damaged");
    }

    /// <summary>If a new inner node is the root of a page, saves the page and returns a link to it. Otherwise, returns the node.</summary>
    private Node? Store(Node? node, Bytes32 key, int depth)
    {
        if (_pages is null || node is not Inner || depth % LevelsPerPage != 0)
            return node;
        _pages.Table.Set(PlaceOf(key, depth), new Page(node));
        return new Link(node.Hash);
    }

    private static (byte Depth, Bytes32 Path) PlaceOf(Bytes32 key, int depth)
    {
        Span<byte> path = stackalloc byte[Bytes32.Length];
        key.CopyTo(path);
        path[depth / 8] &= unchecked((byte)(0xFF00 >> depth % 8));
        path[(depth / 8 + 1)..].Clear();
        return ((byte)depth, new Bytes32(path));
    }

    private static void WriteNode(Node? node, BcsWriter writer)
    {
        switch (node)
        {
            case Leaf leaf:
                writer.U8((byte)Tag.Leaf);
                writer.Bytes32(leaf.Key);
                writer.Bytes32(leaf.ValueHash);
                break;
            case Inner inner:
                writer.U8((byte)Tag.Inner);
                WriteNode(inner.Left, writer);
                WriteNode(inner.Right, writer);
                break;
            case Link link:
                writer.U8((byte)Tag.Link);
                writer.Bytes32(link.Hash);
                break;
            default:
                writer.U8((byte)Tag.Empty);
                break;
        }
    }

    private static Node? ReadNode(ref BcsReader reader, int levels) => (Tag)reader.U8() switch
    {
        Tag.Empty => null,
        Tag.Leaf => new Leaf(reader.Bytes32(), reader.Bytes32()),
        Tag.Inner when levels > 0 => new Inner(ReadNode(ref reader, levels - 1), ReadNode(ref reader, levels - 1)),
        Tag.Link => new Link(reader.Bytes32()),
        _ => throw new BcsException("This is not a node of the availability map."),
    };

    /// <summary>A placeholder for the root node of a page that has not been loaded.</summary>
    private sealed class Link(Bytes32 hash) : Node(hash);

    private sealed record Page(Node? Top);

    private sealed record Pages(StoreSession Session, Cell<Page> Root, Table<(byte Depth, Bytes32 Path), Page> Table);
}
