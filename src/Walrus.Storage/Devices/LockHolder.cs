using System.Globalization;

namespace Walrus.Storage.Devices;

/// <summary>The process that holds the lock of a file.</summary>
/// <param name="Process">The process id.</param>
/// <param name="IsFrozen">Whether the process is suspended, so that it holds the lock without making progress.</param>
internal sealed record LockHolder(int Process, bool IsFrozen)
{
    private const char Stopped = 'T';
    private const char Traced = 't';

    /// <inheritdoc/>
    public override string ToString() =>
        IsFrozen ? $"process {Process}, which is frozen (continue it with `kill -CONT {Process}`, or end it)" : $"process {Process}";

    /// <summary>Finds the process that has a lock file open. This works only on Linux, and only for processes of the same user.</summary>
    internal static LockHolder? Find(string file)
    {
        if (!OperatingSystem.IsLinux())
            return null;
        foreach (string folder in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(folder), NumberStyles.None, CultureInfo.InvariantCulture, out int process)
                && process != Environment.ProcessId && HasOpen(folder, file))
            {
                return new LockHolder(process, IsStopped(folder));
            }
        }

        return null;
    }

    private static bool HasOpen(string folder, string file)
    {
        try
        {
            return Directory.EnumerateFiles(Path.Combine(folder, "fd")).Any(descriptor => new FileInfo(descriptor).LinkTarget == file);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            // The process has exited, or belongs to another user.
            return false;
        }
    }

    /// <summary>Reads the process state. It follows the program name, which is in parentheses and may contain any character.</summary>
    private static bool IsStopped(string folder)
    {
        try
        {
            string status = File.ReadAllText(Path.Combine(folder, "stat"));
            return status[status.LastIndexOf(')') + 2] is Stopped or Traced;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
