namespace Walrus.Scenario.Tests.Server.Limits;

/// <summary>A cgroup with a memory limit. It is a child of the test's own cgroup, so the limits of that one still apply.</summary>
internal sealed class MemoryGroup(string folder) : IDisposable
{
    /// <summary>A shell command that moves its shell into the group.</summary>
    public string JoinCommand => $"echo $$ > '{folder}/cgroup.procs'";

    /// <summary>Returns null if this process may not create a group with a memory controller.</summary>
    public static MemoryGroup? TryCreate(long bytes)
    {
        Dictionary<string, string> paths = File.ReadLines("/proc/self/cgroup")
            .Select(static line => line.Split(':', 3))
            .ToDictionary(static fields => fields[1], static fields => fields[2]);
        (string parent, string limitFile) = paths.TryGetValue("memory", out string? version1)
            ? ($"/sys/fs/cgroup/memory{version1}", "memory.limit_in_bytes")
            : ($"/sys/fs/cgroup{paths.GetValueOrDefault("")}", "memory.max");
        if (!File.Exists(Path.Combine(parent, "cgroup.procs")))
            return null;

        string folder = Path.Combine(parent, $"walrus-{Guid.NewGuid():N}");
        try
        {
            Directory.CreateDirectory(folder);
            File.WriteAllText(Path.Combine(folder, limitFile), $"{bytes}");
            return new MemoryGroup(folder);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            if (Directory.Exists(folder))
                Directory.Delete(folder);
            return null;
        }
    }

    public void Dispose() => Directory.Delete(folder);
}
