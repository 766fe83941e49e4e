using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using Walrus.Cli.Options;
using Walrus.Cli.Output;

namespace Walrus.Cli.Benchmarks;

/// <summary><c>walrus bench-table</c>: runs every benchmark that has a goal, and shows the results next to the goals.</summary>
internal static class BenchTableCommand
{
    public static Command Create(CommandConsole console)
    {
        Command command =
            new("bench-table", "Runs all codec benchmarks at 1000 shards against their targets; takes two minutes.");
        command.SetAction(parsed =>
        {
            string small = Path.GetTempFileName();
            try
            {
                File.WriteAllBytes(small, new byte[1024]);
                Goal[] goals = [.. new GoalMeasurements(new ProcessBenchRunner(), small).Measure()];
                console.Write(new GoalTable(Machine(), goals), parsed.WantsJson());
            }
            finally
            {
                File.Delete(small);
            }

            return ExitCodes.Done;
        });
        return command;
    }

    private static string Machine()
    {
        const string Processors = "/proc/cpuinfo", Model = "model name";
        string? model = File.Exists(Processors)
            ? File.ReadLines(Processors).FirstOrDefault(line => line.StartsWith(Model, StringComparison.Ordinal))
            : null;
        string name = model is null ? RuntimeInformation.ProcessArchitecture.ToString() : model[(model.IndexOf(':') + 1)..].Trim();
        return $"{name}, {Environment.ProcessorCount} processors, {RuntimeInformation.OSDescription}, "
            + $"{RuntimeInformation.FrameworkDescription}";
    }
}

/// <summary>Formats goals as a table that can be pasted into a document.</summary>
/// <param name="machine">A description of the machine that ran the benchmarks.</param>
internal sealed class GoalTable(string machine, IReadOnlyList<Goal> goals) : IReport
{
    /// <inheritdoc/>
    public void WriteText(TextWriter output)
    {
        output.WriteLine(machine);
        output.WriteLine();
        output.WriteLine("| row | measured | floor | aim | reached |");
        output.WriteLine("|---|---|---|---|---|");
        foreach (Goal goal in goals)
            output.WriteLine($"| {goal.Row} | {Text(goal.Value)} | {Text(goal.Floor)} | {Text(goal.Aim)} | {goal.Reached} |");
    }

    /// <inheritdoc/>
    public void WriteJson(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteString("machine", machine);
        json.WriteStartArray("goals");
        foreach (Goal goal in goals)
        {
            json.WriteStartObject();
            json.WriteString("row", goal.Row);
            json.WriteNumber("measured", goal.Value);
            json.WriteNumber("floor", goal.Floor);
            json.WriteNumber("aim", goal.Aim);
            json.WriteString("reached", goal.Reached);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static string Text(double value) => value.ToString(value < 10 ? "0.###" : "0.#", CultureInfo.InvariantCulture);
}

/// <summary>Runs benchmarks by starting this process's executable again.</summary>
internal sealed class ProcessBenchRunner : IBenchRunner
{
    /// <inheritdoc/>
    public JsonElement Bench(string arguments, params string[] withoutInstructions) =>
        JsonElement.Parse(Run(["bench", .. arguments.Split(' '), "--json"], withoutInstructions));

    /// <inheritdoc/>
    public double BlobIdMilliseconds(string file)
    {
        long start = Stopwatch.GetTimestamp();
        Run(["blob-id", file, "--n-shards", "1000"], []);
        return Stopwatch.GetElapsedTime(start).TotalMilliseconds;
    }

    private static string Run(string[] arguments, string[] withoutInstructions)
    {
        using Process process = Process.Start(Prepare(arguments, withoutInstructions))!;
        string output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == ExitCodes.Done
            ? output
            : throw new CommandFailedException(
                $"'walrus {string.Join(' ', arguments)}' failed with exit code {process.ExitCode}.", "See its message above.");
    }

    private static ProcessStartInfo Prepare(string[] arguments, string[] withoutInstructions)
    {
        string program = Environment.ProcessPath!;
        // When started as "dotnet walrus.dll", the process path is that of the dotnet host.
        bool isHosted = Path.GetFileNameWithoutExtension(program) == "dotnet";
        ProcessStartInfo start =
            new(program, isHosted ? [Environment.GetCommandLineArgs()[0], .. arguments] : arguments) { RedirectStandardOutput = true };
        foreach (string name in withoutInstructions)
            start.Environment[$"DOTNET_Enable{name}"] = "0";
        return start;
    }
}
