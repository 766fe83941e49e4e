using System.Text;
using System.Text.Json;
using Walrus.Cli;
using Walrus.Cli.Output;

namespace Walrus.Network.Support.Cli.Support;

/// <summary>The result of running a command line in this process.</summary>
public sealed record CliRun(int ExitCode, string Out, string Error)
{
    /// <summary>Runs a command line without a terminal and without a reachable gateway.</summary>
    public static CliRun Of(params string[] arguments) => Of(errorIsTerminal: false, TimeProvider.System, arguments);

    /// <summary>Runs a command line, and sends all its requests to the given handler regardless of the URL.</summary>
    public static CliRun Of(HttpMessageHandler gateway, params string[] arguments) =>
        Of(errorIsTerminal: false, TimeProvider.System, gateway, null, arguments);

    /// <summary>Runs a command line and gives the same answer to every prompt. A null answer means that there is no terminal.</summary>
    public static CliRun Of(HttpMessageHandler gateway, string? answer, string[] arguments) =>
        Of(errorIsTerminal: false, TimeProvider.System, gateway, answer, arguments);

    /// <summary>Runs a command line with <paramref name="input"/> as standard input.</summary>
    public static CliRun OfInput(string input, params string[] arguments) =>
        Of(errorIsTerminal: false, TimeProvider.System, TestGateway.Unreachable, null, arguments, input);

    public static CliRun Of(bool errorIsTerminal, TimeProvider clock, params string[] arguments) =>
        Of(errorIsTerminal, clock, TestGateway.Unreachable, null, arguments);

    /// <summary>
    /// Runs a command line against the given handler, with standard error treated as a terminal so that progress is shown.
    /// </summary>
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

    /// <summary>The binary data that the command wrote to standard output.</summary>
    public byte[] Bytes { get; private init; } = [];

    /// <summary>Asserts that the command succeeded without writing to standard error, and returns its JSON output.</summary>
    public JsonElement Json()
    {
        AssertDone();
        return JsonElement.Parse(Out);
    }

    public void AssertDone()
    {
        Assert.Equal("", Error);
        Assert.Equal(0, ExitCode);
    }

    /// <summary>
    /// Asserts that the command failed with an error that contains all of <paramref name="words"/>, and wrote nothing to standard output.
    /// </summary>
    public void AssertFails(int exitCode, params string[] words)
    {
        Assert.Equal(exitCode, ExitCode);
        Assert.Equal("", Out);
        Assert.Contains("Error: ", Error, StringComparison.Ordinal);
        Assert.All(words, word => Assert.Contains(word, Error, StringComparison.Ordinal));
    }

    /// <summary>Asserts that the command printed a warning and then failed.</summary>
    public void AssertFailsAfterWarning(params string[] words)
    {
        Assert.StartsWith("Warning: ", Error, StringComparison.Ordinal);
        AssertFails(1, words);
    }
}
