using System.Text.Json;

namespace Walrus.Cli.Output;

/// <summary>The result of a command, as text and as JSON.</summary>
internal interface IReport
{
    /// <summary>Writes the result as plain text.</summary>
    void WriteText(TextWriter output);

    /// <summary>Writes one JSON value.</summary>
    void WriteJson(Utf8JsonWriter json);
}
