using System.Text.Json;

namespace Walrus.Cli.Benchmarks;

/// <summary>Runs this program in a new process, so that one measurement does not affect the next.</summary>
internal interface IBenchRunner
{
    /// <summary>Runs <c>walrus bench</c> and returns its report. The command must succeed.</summary>
    /// <param name="arguments">The arguments that follow <c>bench</c>.</param>
    /// <param name="withoutInstructions">The instruction sets to disable in the runtime.</param>
    JsonElement Bench(string arguments, params string[] withoutInstructions);

    /// <summary>Returns the total wall-clock time of a process that computes a file's blob id, in milliseconds.</summary>
    double BlobIdMilliseconds(string file);
}
