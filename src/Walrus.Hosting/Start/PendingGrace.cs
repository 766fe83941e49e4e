using Walrus.Hosting.Files;
using Walrus.Runtime.Nodes;

namespace Walrus.Hosting.Start;

/// <summary>
/// Keeps the markers of a restore until the nodes have saved their grace period. Without them, a start that fails after rewinding the
/// bookmarks would leave no sign of the restore.
/// </summary>
internal static class PendingGrace
{
    /// <summary>
    /// Clears the markers once every node has saved its state. Stores that the folder has not opened by then need <c>--take-over</c> again.
    /// </summary>
    public static void EndAfter(DataFolder data, IReadOnlyCollection<LocalNode> nodes)
    {
        HashSet<string> waiting = [.. nodes.Select(static node => node.Name)];
        foreach (LocalNode node in nodes)
            node.OnStateSaved = () => CountSave(node.Name);
        if (nodes.Count == 0)
            End(data);

        void CountSave(string name)
        {
            lock (waiting)
            {
                if (waiting.Remove(name) && waiting.Count == 0)
                    End(data);
            }
        }
    }

    private static void End(DataFolder data)
    {
        data.TookOver.Clear();
        data.GracePending.Clear();
    }
}
