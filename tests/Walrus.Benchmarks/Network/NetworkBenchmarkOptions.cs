using System.Globalization;

namespace Walrus.Benchmarks.Network;

/// <summary>What the command line of the network benchmark asks for.</summary>
internal sealed record NetworkBenchmarkOptions
{
    /// <summary>Where the data go; null: a temporary folder.</summary>
    public string? Folder { get; private init; }

    /// <summary>Blobs stored in a round.</summary>
    public int Blobs { get; private init; } = 16;

    /// <summary>Requests at a time.</summary>
    public int InFlight { get; private init; } = 6;

    /// <summary>Rounds of stores.</summary>
    public int Rounds { get; private init; } = 3;

    /// <summary>Blobs stored before the first round.</summary>
    public int WarmUp { get; private init; } = 24;

    /// <summary>Whether to go on to the reads.</summary>
    public bool Reads { get; private init; } = true;

    /// <summary>All figures as JSON, in place of the table.</summary>
    public bool Json { get; private init; }

    /// <summary>The server to measure.</summary>
    public string Server { get; private init; } = Path.Combine(AppContext.BaseDirectory, "Walrus.Server.dll");

    /// <summary>The server to compare it with.</summary>
    public string? Against { get; private init; }

    /// <summary>The rows of the comparison; null: all.</summary>
    public string[]? Rows { get; private init; }

    /// <summary>The networks of the comparison.</summary>
    public int[] Shards { get; private init; } = [301, 1000];

    /// <summary>A quarter of the requests of the comparison.</summary>
    public bool Short { get; private init; }

    /// <summary>The size of the blobs of the memory rows.</summary>
    public int MemoryBlobMegabytes { get; private init; } = 20;

    /// <summary>The search for free ports starts here.</summary>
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

    /// <summary>Takes the server's file, its folder, or a checkout that was built in Release.</summary>
    private static string FindServer(string path) =>
        Array.Find([path, $"{path}/Walrus.Server.dll", $"{path}/src/Walrus.Server/bin/Release/net10.0/Walrus.Server.dll"], File.Exists)
        ?? throw new ArgumentException($"{path} holds no Release build of Walrus.Server.");
}
