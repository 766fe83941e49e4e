using System.Text.Json.Nodes;

namespace Walrus.OpenApi;

/// <summary>A header of an answer.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Description">What it tells.</param>
/// <param name="Schema">Its form; text if none is given.</param>
/// <param name="IsAlwaysThere">Whether every such answer has it.</param>
public sealed record AnswerHeader(string Name, string Description, Schema? Schema = null, bool IsAlwaysThere = true)
{
    internal JsonObject ToJson()
    {
        JsonObject json = new() { ["description"] = Description, ["schema"] = (Schema ?? Schema.Text).ToJson() };
        if (IsAlwaysThere)
            json["required"] = true;
        return json;
    }
}
