using Walrus.Core.Files;
using Walrus.Grains.Nodes;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Process;

/// <summary>
/// A marker that records a restore until the nodes have saved their grace period. Without it, a startup that fails after rewinding the
/// bookmarks would leave no sign of the restore.
/// </summary>
internal sealed class PendingGrace(ServerOptions options)
{
    private readonly string? _file = options.DataFolder is { } data ? Path.Combine(data, "grace-pending") : null;

    public bool IsNoted => File.Exists(_file);

    public void Note()
    {
        if (_file is not null && !IsNoted)
            DurableFile.Create(_file, []);
    }

    /// <summary>Removes the marker and the recorded <c>--take-over</c> flag once every node has saved its state.</summary>
    public void EndAfter(IReadOnlyCollection<LocalNode> nodes)
    {
        HashSet<string> waiting = [.. nodes.Select(static node => node.Name)];
        foreach (LocalNode node in nodes)
            node.OnStateSaved = () => CountSave(node.Name);
        if (nodes.Count == 0)
            End();

        void CountSave(string name)
        {
            lock (waiting)
            {
                if (waiting.Remove(name) && waiting.Count == 0)
                    End();
            }
        }
    }

    private void End()
    {
        new Takeover(options).Forget();
        if (File.Exists(_file))
            File.Delete(_file);
    }
}
