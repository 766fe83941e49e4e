using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Walrus.Core.Platforms;

namespace Walrus.Cli.Output;

/// <summary>The surroundings of a command: it writes results to one stream and everything else to the other.</summary>
/// <param name="output">Standard output: the result and nothing else.</param>
/// <param name="error">Standard error: progress, warnings and errors.</param>
/// <param name="errorIsTerminal">Whether <paramref name="error"/> is a terminal.</param>
/// <param name="clock">Tells how long work takes.</param>
/// <param name="bytes">Standard output for binary results; null where there is none.</param>
internal sealed class CommandConsole(
    TextWriter output, TextWriter error, bool errorIsTerminal, TimeProvider clock, Stream? bytes = null) : IDisposable
{
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false);

    public TextWriter Out { get; } = output;

    public TextWriter Error { get; } = error;

    /// <summary>Standard output as bytes. A command writes to this or to <see cref="Out"/>.</summary>
    public Stream Bytes { get; } = bytes ?? Stream.Null;

    public bool ErrorIsTerminal { get; } = errorIsTerminal;

    /// <summary>Whether standard output is a terminal.</summary>
    public bool OutputIsTerminal { get; init; }

    public TimeProvider Clock { get; } = clock;

    /// <summary>Carries requests to gateways; null for sockets.</summary>
    public HttpMessageHandler? Network { get; init; }

    /// <summary>Reads a line that the user types; null without a terminal.</summary>
    public Func<string?>? ReadAnswer { get; init; }

    /// <summary>Opens standard input.</summary>
    public Func<Stream> OpenInput { get; init; } = static () => Stream.Null;

    /// <summary>The streams of this process. The console class would ask the terminal for its abilities, which takes time.</summary>
    public static CommandConsole OfProcess()
    {
        Stream output = Console.OpenStandardOutput();
        bool isWindows = OperatingSystem.IsWindows();
        if (isWindows)
            WindowsProcess.UseUnicodeOutput();
        TextWriter text = isWindows ? Console.Out : new StreamWriter(output, Utf8);
        TextWriter error = isWindows ? Console.Error : new StreamWriter(Console.OpenStandardError(), Utf8) { AutoFlush = true };
        return new CommandConsole(text, error, !Console.IsErrorRedirected, TimeProvider.System, output)
        {
            OutputIsTerminal = !Console.IsOutputRedirected,
            OpenInput = Console.OpenStandardInput,
            ReadAnswer = Console.IsInputRedirected || Console.IsErrorRedirected ? null : Console.ReadLine,
        };
    }

    /// <summary>Writes the result of a command, all of it before this returns.</summary>
    public void Write(IReport report, bool asJson)
    {
        if (asJson)
            Out.WriteLine(JsonText.Of(report));
        else
            report.WriteText(Out);
        Out.Flush();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Out.Dispose();
        Error.Dispose();
    }
}

/// <summary>Reports as JSON. A class of its own, so that nothing of JSON is loaded before it is wanted.</summary>
internal static class JsonText
{
    // For terminals and pipes, not for web pages: file names may be read as they are.
    private static readonly JsonWriterOptions Format = new() { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Of(IReport report)
    {
        ArrayBufferWriter<byte> buffer = new();
        using (Utf8JsonWriter json = new(buffer, Format))
            report.WriteJson(json);
        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }
}
