using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Walrus.Core.Platforms;

namespace Walrus.Cli.Output;

/// <summary>A command's input and output. Results go to standard output, and everything else goes to standard error.</summary>
/// <param name="output">Standard output, which receives only the result.</param>
/// <param name="error">Standard error, which receives progress, warnings and errors.</param>
/// <param name="errorIsTerminal">Whether <paramref name="error"/> is a terminal.</param>
/// <param name="clock">The clock for measuring elapsed time.</param>
/// <param name="bytes">Standard output as a stream for binary results, or null if it is unavailable.</param>
internal sealed class CommandConsole(
    TextWriter output, TextWriter error, bool errorIsTerminal, TimeProvider clock, Stream? bytes = null) : IDisposable
{
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false);

    public TextWriter Out { get; } = output;

    public TextWriter Error { get; } = error;

    /// <summary>Standard output as a byte stream. A command writes either to this stream or to <see cref="Out"/>.</summary>
    public Stream Bytes { get; } = bytes ?? Stream.Null;

    public bool ErrorIsTerminal { get; } = errorIsTerminal;

    /// <summary>Whether standard output is a terminal.</summary>
    public bool OutputIsTerminal { get; init; }

    public TimeProvider Clock { get; } = clock;

    /// <summary>The handler for requests to gateways, or null to use sockets.</summary>
    public HttpMessageHandler? Network { get; init; }

    /// <summary>Reads a line that the user types. This is null if there is no terminal.</summary>
    public Func<string?>? ReadAnswer { get; init; }

    /// <summary>Opens standard input.</summary>
    public Func<Stream> OpenInput { get; init; } = static () => Stream.Null;

    /// <summary>Finds the folder in which programs keep the user's local data.</summary>
    public Func<string> FindDataFolder { get; init; } = static () =>
        Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify)
            is { Length: > 0 } folder ? folder : ".";

    /// <summary>
    /// Creates a console over this process's raw streams, because the Console class would spend time querying the terminal's capabilities.
    /// </summary>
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

    /// <summary>Writes a command's result and flushes the output.</summary>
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

/// <summary>Formats reports as JSON. This is a separate class so that the JSON library is loaded only when needed.</summary>
internal static class JsonText
{
    // The output goes to terminals and pipes rather than web pages, so relaxed escaping is safe and keeps file names readable.
    private static readonly JsonWriterOptions Format = new() { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Of(IReport report)
    {
        ArrayBufferWriter<byte> buffer = new();
        using (Utf8JsonWriter json = new(buffer, Format))
            report.WriteJson(json);
        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }
}
