using System.Globalization;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Transport;

/// <summary>The limit on this process's open files and sockets. The runtime has already raised the limit as far as it can.</summary>
internal static class FileDescriptors
{
    /// <summary>Tells the operator how to raise the limit.</summary>
    public const string Advice = "A higher limit (ulimit -n; LimitNOFILE= of a systemd unit) allows more.";

    private const string LimitName = "Max open files";
    private const string Descriptors = "/dev/fd";

    // The runtime keeps the program's libraries open. Each node needs a listener, its index files and its sliver files.
    private const int OfProgram = 500;
    private const int OfNode = 10;

    // Below this limit, a gateway can accept only a few hundred connections.
    private const int Comfortable = 4096;

    /// <summary>
    /// The maximum number of open files. It is treated as unlimited where the system does not report it, because a gateway's connections
    /// have never reached the limit there.
    /// </summary>
    public static long Limit { get; } = Read();

    /// <summary>Counts the files that the process has open.</summary>
    public static int Count() => Directory.Exists(Descriptors) ? Directory.EnumerateFileSystemEntries(Descriptors).Count() : 0;

    /// <summary>Checks at startup that enough file descriptors are available, and warns if the limit is low.</summary>
    /// <exception cref="OptionException">The limit is too low for the server to run.</exception>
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
