using System.Text.Json;
using Walrus.Cli.Output;

namespace Walrus.Cli.Verification;

/// <summary>The result of a verification: what holds in words, then the facts. JSON has only the facts.</summary>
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
