using System.Text;
using System.Text.Json;
using Walrus.Cli.Output;

namespace Walrus.Cli.Tests.Support;

/// <summary>One command line that ran to its end in this process.</summary>
public sealed record CliRun(int ExitCode, string Out, string Error)
{
    /// <summary>Runs a command line, with nobody watching and no gateway in reach.</summary>
    public static CliRun Of(params string[] arguments) => Of(errorIsTerminal: false, TimeProvider.System, arguments);

    /// <summary>Runs a command line for which a gateway answers, whatever its address.</summary>
    public static CliRun Of(HttpMessageHandler gateway, params string[] arguments) =>
        Of(errorIsTerminal: false, TimeProvider.System, gateway, null, arguments);

    /// <summary>Runs a command line at which somebody answers questions; nobody does if the answer is null.</summary>
    public static CliRun Of(HttpMessageHandler gateway, string? answer, string[] arguments) =>
        Of(errorIsTerminal: false, TimeProvider.System, gateway, answer, arguments);

    /// <summary>Runs a command line that reads <paramref name="input"/>.</summary>
    public static CliRun OfInput(string input, params string[] arguments) =>
        Of(errorIsTerminal: false, TimeProvider.System, TestGateway.Unreachable, null, arguments, input);

    public static CliRun Of(bool errorIsTerminal, TimeProvider clock, params string[] arguments) =>
        Of(errorIsTerminal, clock, TestGateway.Unreachable, null, arguments);

    /// <summary>Runs a command line for which a gateway answers, and whose progress somebody watches.</summary>
    public static CliRun OfWatched(HttpMessageHandler gateway, params string[] arguments) =>
        Of(errorIsTerminal: true, TimeProvider.System, gateway, null, arguments);

    private static CliRun Of(
        bool errorIsTerminal, TimeProvider clock, HttpMessageHandler gateway, string? answer, string[] arguments, string input = "")
    {
        using StringWriter output = new(), error = new();
        using MemoryStream bytes = new();
        using CommandConsole console = new(output, error, errorIsTerminal, clock, bytes)
        {
            Network = gateway,
            OpenInput = () => new MemoryStream(Encoding.UTF8.GetBytes(input)),
            ReadAnswer = answer is null ? null : () => answer,
        };
        int exitCode = CommandLine.Run(arguments, console);
        return new CliRun(exitCode, output.ToString(), error.ToString()) { Bytes = bytes.ToArray() };
    }

    /// <summary>What it wrote to standard output as bytes.</summary>
    public byte[] Bytes { get; private init; } = [];

    /// <summary>The JSON of a command that must have succeeded without a word on standard error.</summary>
    public JsonElement Json()
    {
        AssertDone();
        return JsonDocument.Parse(Out).RootElement;
    }

    public void AssertDone()
    {
        Assert.Equal("", Error);
        Assert.Equal(0, ExitCode);
    }

    /// <summary>Requires a failure that says all of <paramref name="words"/> and leaves standard output clean.</summary>
    public void AssertFails(int exitCode, params string[] words)
    {
        Assert.Equal(exitCode, ExitCode);
        Assert.Equal("", Out);
        Assert.Contains("Error: ", Error, StringComparison.Ordinal);
        Assert.All(words, word => Assert.Contains(word, Error, StringComparison.Ordinal));
    }

    /// <summary>The same for a command that warned before it failed.</summary>
    public void AssertFailsAfterWarning(params string[] words)
    {
        Assert.StartsWith("Warning: ", Error, StringComparison.Ordinal);
        AssertFails(1, words);
    }
}
