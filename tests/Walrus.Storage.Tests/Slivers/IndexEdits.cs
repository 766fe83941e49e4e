using Walrus.Storage.Slivers.Index;

namespace Walrus.Storage.Tests.Slivers;

/// <summary>Corrupts the index of a closed store in ways that RocksDB's checksums cannot detect.</summary>
internal static class IndexEdits
{
    /// <summary>Removes every entry and counter. The index still claims to cover the whole log.</summary>
    public static void Empty(string folder) => Edit(folder, static index =>
    {
        IndexState state = new SliverCatalog(index).ReadState()!;
        index.Walk([], [], (key, _) =>
        {
            if (!key.SequenceEqual(IndexLayout.History) && !key.SequenceEqual(IndexLayout.Mark))
                index.Delete(key);
            return true;
        });
        byte[] value = new byte[IndexValues.StateLength];
        IndexValues.Write(state with { Blobs = 0, Slivers = 0, LiveBytes = 0 }, value);
        index.Put(IndexLayout.State, value);
    });

    public static void Edit(string folder, Action<IndexDatabase> edit)
    {
        using IndexDatabase index = IndexDatabase.Open(Assert.Single(Directory.GetDirectories(folder)));
        edit(index);
        index.Commit();
        index.Persist(wait: true);
    }
}
