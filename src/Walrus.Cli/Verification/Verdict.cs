using System.Text.Json;
using Walrus.Cli.Output;

namespace Walrus.Cli.Verification;

/// <summary>
/// The result of a verification. The text form has a summary followed by the details, and the JSON form has only the details.
/// </summary>
internal sealed class Verdict(string words, IReport facts) : IReport
{
    /// <inheritdoc/>
    public void WriteText(TextWriter output)
    {
        output.WriteLine(words);
        output.WriteLine();
        facts.WriteText(output);
    }

    /// <inheritdoc/>
    public void WriteJson(Utf8JsonWriter json) => facts.WriteJson(json);
}
