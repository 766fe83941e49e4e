using System.Globalization;

namespace Walrus.Storage.Slivers.Index;

/// <summary>
/// The numbered folders of an index. A damaged index is not repaired, but rebuilt from the segments under the next number. Older
/// folders are removed only once a newer one is in use.
/// </summary>
/// <param name="folder">The parent folder, or null to keep the index only in memory.</param>
internal sealed class IndexFiles(string? folder)
{
    // The folder number of the index in use, or 0 if that index is in memory.
    private int _current;

    // The folder number of the most recently opened index, which has not necessarily been checked against the log yet.
    private int _candidate;

    /// <summary>The error that forced the index from its folder into memory, or null if there was none.</summary>
    public string? WriteError { get; private set; }

    /// <summary>Opens the newest index, or creates the first.</summary>
    /// <exception cref="IndexFailedException">The index cannot be opened, or belongs to another store.</exception>
    public IndexContents OpenNewest(Guid storeId) => Newest() is > 0 and int number ? Open(number, storeId) : Create(storeId);

    /// <summary>Creates an empty index.</summary>
    /// <exception cref="IndexFailedException">The index cannot be written to the disk.</exception>
    public IndexContents Create(Guid storeId) => folder is null ? CreateInMemory(storeId, cause: null) : Open(Newest() + 1, storeId);

    /// <summary>Copies the newest index into memory because its disk is not writable. Its files are kept for the next start.</summary>
    /// <exception cref="IndexFailedException">There is no such index, or it is damaged.</exception>
    public IndexContents CopyToMemory(Guid storeId, IndexFailedException cause)
    {
        (_candidate, WriteError) = (0, cause.Message);
        return Newest() is > 0 and int number ? IndexContents.Open(IndexDatabase.CopyToMemory(PathOf(number)), storeId) : throw cause;
    }

    /// <summary>Creates an empty in-memory index.</summary>
    public IndexContents CreateInMemory(Guid storeId, IndexFailedException? cause)
    {
        (_candidate, WriteError) = (0, cause?.Message);
        return IndexContents.Open(IndexDatabase.CreateInMemory(), storeId);
    }

    /// <summary>Makes the most recently opened index the current one, and removes all older ones.</summary>
    public void Accept()
    {
        _current = _candidate;
        foreach (int number in Numbers().Where(number => number < _current).ToList())
            Remove(number);
    }

    /// <summary>Removes an index that was created but not completed, so that the next start opens its predecessor.</summary>
    public void Discard()
    {
        if (_candidate > _current)
            Remove(_candidate);
    }

    private IndexContents Open(int number, Guid storeId)
    {
        _candidate = number;
        IndexContents contents = IndexContents.Open(IndexDatabase.Open(PathOf(number)), storeId);
        WriteError = null;
        return contents;
    }

    private void Remove(int number)
    {
        try
        {
            Directory.Delete(PathOf(number), recursive: true);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            // The folder is no longer used, so a later start can remove it.
        }
    }

    private int Newest() => Numbers().DefaultIfEmpty(0).Max();

    private string PathOf(int number) => Path.Combine(folder!, number.ToString(CultureInfo.InvariantCulture));

    private IEnumerable<int> Numbers()
    {
        if (folder is null || !Directory.Exists(folder))
            yield break;
        foreach (string path in Directory.EnumerateDirectories(folder))
        {
            if (int.TryParse(Path.GetFileName(path), NumberStyles.None, CultureInfo.InvariantCulture, out int number))
                yield return number;
        }
    }
}
