using System.Globalization;

namespace Walrus.Benchmarks.S3;

/// <summary>The command line of the S3 benchmark. README.md in this folder describes it.</summary>
internal sealed record S3BenchmarkOptions
{
    public string[] Rows { get; private init; } = [.. S3Benchmark.Rows.Keys];

    public string Server { get; private init; } = Path.Combine(AppContext.BaseDirectory, "Walrus.Server.dll");

    public string? Baseline { get; private init; }

    public string Aws { get; private init; } = "aws";

    public string Folder { get; private init; } = Path.GetTempPath();

    public int Shards { get; private init; } = 301;

    public int UploadGigabytes { get; private init; } = 3;

    public int Port { get; private init; } = 20_000 + Environment.ProcessId % 500 * 20;

    public static S3BenchmarkOptions Parse(string[] args) => args.Chunk(2).Aggregate(new S3BenchmarkOptions(), static (options, pair) => pair switch
    {
        ["--rows", string rows] => options with { Rows = Array.ConvertAll(rows.Split(','), Row) },
        ["--server", string file] => options with { Server = file },
        ["--baseline", string file] => options with { Baseline = file },
        ["--aws", string program] => options with { Aws = program },
        ["--folder", string folder] => options with { Folder = folder },
        ["--shards", string number] => options with { Shards = Number(number) },
        ["--upload-gb", string number] => options with { UploadGigabytes = Number(number) },
        ["--port", string number] => options with { Port = Number(number) },
        _ => throw new ArgumentException(
            $"s3 does not know '{string.Join(' ', pair)}'. "
            + "It takes --rows, --server, --baseline, --aws, --folder, --shards, --upload-gb and --port, each with a value."),
    });

    private static int Number(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number > 0
        ? number
        : throw new ArgumentException($"{text} is not a number above 0.");

    private static string Row(string name) => S3Benchmark.Rows.ContainsKey(name)
        ? name
        : throw new ArgumentException($"There is no row {name}. The rows: {string.Join(", ", S3Benchmark.Rows.Keys)}.");
}
