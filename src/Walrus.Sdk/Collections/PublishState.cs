using Walrus.Core.Identifiers;

namespace Walrus.Sdk;

/// <summary>
/// A file that records the last published collection and the packs stored since then. The ledger determines which blobs are paid for, so
/// a lost or truncated line costs only time. It also remembers that the folder is private, even after its last version has expired.
/// </summary>
internal sealed class PublishState
{
    // The state file has a keyword for the packs of each encoding. Otherwise, an earlier release would mistake all of them for full packs.
    private const string FullPack = "pack", OtherPack = "-pack";
    private const string Private = "private";

    private readonly string? _path;
    private readonly string _epochs;
    private readonly Dictionary<(Bytes32 Digest, EncodingType Encoding), BlobId> _packs = [];
    private readonly Lock _writing = new();

    /// <summary>Loads the state for a run that stores for the given number of epochs. If the path is null, nothing is saved.</summary>
    public PublishState(string? path, uint epochs)
    {
        (_path, _epochs) = (path, $"{epochs}");
        foreach (string line in File.Exists(path) ? File.ReadLines(path) : [])
        {
            string[] words = line.Split(' ');
            if (words is ["collection", string last] && BlobId.TryParse(last, out BlobId collection))
                Collection = collection;
            else if (words is ["end", var end, "after", var count] && count == _epochs && Epoch.TryParse(end, out Epoch epoch))
                End = epoch;
            else if (words is [Private])
                IsPrivate = true;
            else if (words is ["encoding", string name])
                Encoding = EncodingNames.Find(name);
            else if (words is [var kind, var key, var id] && FindEncodingOf(kind) is { } encoding
                && Bytes32.TryParse(key, out Bytes32 digest) && BlobId.TryParse(id, out BlobId blob))
                _packs[(digest, encoding)] = blob;
        }
    }

    public BlobId? Collection { get; }

    /// <summary>Whether the last published collection, or a run that has begun since, is private.</summary>
    public bool IsPrivate { get; }

    /// <summary>
    /// The encoding that the packs had when the collection was last published. It is saved locally, because those packs may no longer be on
    /// the network.
    /// </summary>
    public EncodingType? Encoding { get; }

    public IReadOnlyDictionary<(Bytes32 Digest, EncodingType Encoding), BlobId> Packs => _packs;

    /// <summary>The end epoch of the packs that an interrupted run stored, if that run requested the same lifetime.</summary>
    public Epoch? End { get; }

    public void Begin(Epoch end, bool isPrivate) => Append($"end {end} after {_epochs}{PrivacyLine(isPrivate)}");

    public void AddPack(Bytes32 digest, EncodingType encoding, BlobId blob) =>
        Append($"{(encoding == EncodingType.RS2 ? FullPack : encoding.ToName() + OtherPack)} {digest} {blob}");

    public void Finish(BlobId collection, EncodingType encoding, bool isPrivate)
    {
        if (_path is null)
            return;
        File.WriteAllText($"{_path}.new", $"collection {collection}\nencoding {encoding.ToName()}{PrivacyLine(isPrivate)}");
        File.Move($"{_path}.new", _path, overwrite: true);
    }

    private static string PrivacyLine(bool isPrivate) => isPrivate ? $"\n{Private}" : "";

    private static EncodingType? FindEncodingOf(string keyword) => keyword == FullPack ? EncodingType.RS2
        : keyword.EndsWith(OtherPack, StringComparison.Ordinal) ? EncodingNames.Find(keyword[..^OtherPack.Length])
        : null;

    private void Append(string line)
    {
        if (_path is null)
            return;
        lock (_writing)
            File.AppendAllText(_path, $"\n{line}");
    }
}
