using System.Text.Json;

namespace Walrus.Cli.Output;

/// <summary>A report with separate callbacks for its text and JSON forms.</summary>
/// <param name="text">Writes the result as plain text.</param>
/// <param name="json">Writes one JSON value.</param>
internal sealed class Report(Action<TextWriter> text, Action<Utf8JsonWriter> json) : IReport
{
    /// <inheritdoc/>
    public void WriteText(TextWriter output) => text(output);

    /// <inheritdoc/>
    public void WriteJson(Utf8JsonWriter writer) => json(writer);
}
