using System.Globalization;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Process;

/// <summary>Files, sockets included, that the system lets this process open. The runtime has raised its limit as far as it may.</summary>
internal static class FileDescriptors
{
    /// <summary>How to get more.</summary>
    public const string Advice = "A higher limit (ulimit -n; LimitNOFILE= of a systemd unit) allows more.";

    private const string LimitName = "Max open files";
    private const string Descriptors = "/dev/fd";

    // The runtime keeps the program's libraries open. Each node has a listener, the files of its index and those of its slivers.
    private const int OfProgram = 500;
    private const int OfNode = 10;

    // Below it a gateway has room for some hundred connections.
    private const int Comfortable = 4096;

    /// <summary>
    /// How many it may have open. Where Linux does not say it, no process has reached it with as many connections as a gateway takes.
    /// </summary>
    public static long Limit { get; } = Read();

    /// <summary>How many it has open.</summary>
    public static int Count() => Directory.Exists(Descriptors) ? Directory.EnumerateFileSystemEntries(Descriptors).Count() : 0;

    /// <summary>Reports before the start if there are too few descriptors, or barely enough.</summary>
    /// <exception cref="OptionException">The server cannot run with so few.</exception>
    public static void Require(long limit, int nodes, Action<string> warn)
    {
        int needed = OfProgram + OfNode * nodes;
        if (limit < needed)
            throw new OptionException($"This process may open {limit} files, and {nodes} storage nodes need {needed}. {Advice}");
        if (limit < Comfortable)
            warn($"This process may open only {limit} files, which limits its connections. {Advice}");
    }

    private static long Read()
    {
        const string Limits = "/proc/self/limits";
        string? line = File.Exists(Limits)
            ? File.ReadLines(Limits).FirstOrDefault(static line => line.StartsWith(LimitName, StringComparison.Ordinal))
            : null;
        return long.TryParse(
            line?[LimitName.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries)[0],
            NumberStyles.None, CultureInfo.InvariantCulture, out long limit)
            ? limit
            : int.MaxValue;
    }
}
