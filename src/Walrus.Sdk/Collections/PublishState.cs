using Walrus.Core.Identifiers;

namespace Walrus.Sdk;

/// <summary>
/// A file with the last collection that was published, and the packs that were stored since. It only saves work: the ledger decides
/// what is paid for, so a line that is lost or cut short does no harm.
/// </summary>
internal sealed class PublishState
{
    private readonly string? _path;
    private readonly Dictionary<Bytes32, BlobId> _packs = [];
    private readonly Lock _writing = new();

    /// <summary>With a null path, it remembers nothing.</summary>
    public PublishState(string? path)
    {
        _path = path;
        foreach (string line in File.Exists(path) ? File.ReadLines(path) : [])
        {
            string[] words = line.Split(' ');
            if (words is ["collection", string last] && BlobId.TryParse(last, out BlobId collection))
                Collection = collection;
            else if (words is ["pack", var key, var id] && Bytes32.TryParse(key, out Bytes32 digest) && BlobId.TryParse(id, out var blob))
                _packs[digest] = blob;
        }
    }

    public BlobId? Collection { get; }

    public IReadOnlyDictionary<Bytes32, BlobId> Packs => _packs;

    public void AddPack(Bytes32 digest, BlobId blob)
    {
        if (_path is null)
            return;
        lock (_writing)
            File.AppendAllText(_path, $"\npack {digest} {blob}");
    }

    public void Finish(BlobId collection)
    {
        if (_path is null)
            return;
        File.WriteAllText($"{_path}.new", $"collection {collection}");
        File.Move($"{_path}.new", _path, overwrite: true);
    }
}
