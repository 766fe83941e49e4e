using System.Globalization;

namespace Walrus.Benchmarks.Network;

/// <summary>The command-line options of the network benchmark.</summary>
internal sealed record NetworkBenchmarkOptions
{
    /// <summary>The data folder, or null to use a temporary folder.</summary>
    public string? Folder { get; private init; }

    /// <summary>The number of blobs to store in each round.</summary>
    public int Blobs { get; private init; } = 16;

    /// <summary>The number of concurrent requests.</summary>
    public int InFlight { get; private init; } = 6;

    /// <summary>The number of write rounds.</summary>
    public int Rounds { get; private init; } = 3;

    /// <summary>The number of blobs to store before the first round.</summary>
    public int WarmUp { get; private init; } = 24;

    /// <summary>Whether to measure reads as well.</summary>
    public bool Reads { get; private init; } = true;

    /// <summary>Whether to print the results as JSON instead of a table.</summary>
    public bool Json { get; private init; }

    /// <summary>The server to measure.</summary>
    public string Server { get; private init; } = Path.Combine(AppContext.BaseDirectory, "Walrus.Server.dll");

    /// <summary>The server build to compare against, if any.</summary>
    public string? Against { get; private init; }

    /// <summary>The rows to include in the comparison, or null for all rows.</summary>
    public string[]? Rows { get; private init; }

    /// <summary>The shard counts of the networks to compare.</summary>
    public int[] Shards { get; private init; } = [301, 1000];

    /// <summary>Whether the comparison sends only a quarter of the usual requests.</summary>
    public bool Short { get; private init; }

    /// <summary>The blob size for the memory measurements, in megabytes.</summary>
    public int MemoryBlobMegabytes { get; private init; } = 20;

    /// <summary>The port at which the search for free ports starts.</summary>
    public int? Port { get; private init; }

    public static NetworkBenchmarkOptions Parse(string[] args)
    {
        NetworkBenchmarkOptions options = new();
        for (int i = 0; i < args.Length; i++)
        {
            string Value() => ++i < args.Length ? args[i] : throw new ArgumentException($"{args[i - 1]} needs a value.");
            options = args[i] switch
            {
                "--folder" => options with { Folder = Value() },
                "--blobs" => options with { Blobs = Number(Value()) },
                "--in-flight" => options with { InFlight = Number(Value()) },
                "--rounds" => options with { Rounds = Number(Value()) },
                "--warm-up" => options with { WarmUp = Number(Value()) },
                "--server" => options with { Server = FindServer(Value()) },
                "--against" => options with { Against = FindServer(Value()) },
                "--rows" => options with { Rows = Array.ConvertAll(Value().Split(','), Row) },
                "--shards" => options with { Shards = Array.ConvertAll(Value().Split(','), Number) },
                "--short" => options with { Short = true },
                "--memory-blob-mb" => options with { MemoryBlobMegabytes = Number(Value()) },
                "--port" => options with { Port = Number(Value()) },
                "--no-reads" => options with { Reads = false },
                "--json" => options with { Json = true },
                string other => throw new ArgumentException($"network does not know {other}."),
            };
        }
        return options;
    }

    private static int Number(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number)
        ? number
        : throw new ArgumentException($"{text} is not a number.");

    private static string Row(string name) => BuildComparison.Rows.Contains(name)
        ? name
        : throw new ArgumentException($"There is no row {name}. The rows: {string.Join(", ", BuildComparison.Rows)}.");

    /// <summary>Finds the server assembly, given its path, its folder, or a checkout that was built in the Release configuration.</summary>
    private static string FindServer(string path) =>
        Array.Find([path, $"{path}/Walrus.Server.dll", $"{path}/src/Walrus.Server/bin/Release/Walrus.Server.dll"], File.Exists)
        ?? throw new ArgumentException($"{path} holds no Release build of Walrus.Server.");
}
