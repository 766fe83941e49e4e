using System.Globalization;
using Walrus.Ledger.Founding;

namespace Walrus.Hosting.Files;

/// <summary>
/// Records which nodes a single server has added since its genesis, and which have left. A start needs that before it can read the ledger.
/// The notes are empty files beside the keys, so they are in every backup and in the shares on the disks.
/// </summary>
internal sealed class NodeNotes(string? keysFolder)
{
    private const string AddedExtension = ".added", LeftExtension = ".left";

    public string[] ListAdded() => List(AddedExtension);

    public string[] ListLeft() => List(LeftExtension);

    public Marker Added(string node) => new(Path.Combine(keysFolder!, node + AddedExtension));

    public Marker Left(string node) => new(Path.Combine(keysFolder!, node + LeftExtension));

    public string[] ListFiles() => [.. ListAdded().Select(Added).Concat(ListLeft().Select(Left)).Select(static note => note.Path)];

    /// <summary>Lists the indexes whose names have no key or note. A name may also belong to a node on another machine.</summary>
    public IEnumerable<int> ListFreeIndexes() => Enumerable.Range(0, ushort.MaxValue)
        .Where(index => !Directory.EnumerateFiles(keysFolder!, $"{NetworkFounder.NodeName(index)}.*").Any());

    public static bool SaysLeft(string file) => Path.GetExtension(file) == LeftExtension;

    /// <summary>Returns the number in a name such as <c>node-4</c>, or null for another name.</summary>
    public static int? FindIndex(string node) =>
        ushort.TryParse(node.Split('-')[^1], CultureInfo.InvariantCulture, out ushort index) && node == NetworkFounder.NodeName(index)
            ? index
            : null;

    private string[] List(string extension) => Directory.Exists(keysFolder)
        ?
        [
            .. from file in Directory.GetFiles(keysFolder, $"*{extension}")
               let node = Path.GetFileNameWithoutExtension(file)
               let index = FindIndex(node)
               where index is not null
               orderby index
               select node,
        ]
        : [];
}
