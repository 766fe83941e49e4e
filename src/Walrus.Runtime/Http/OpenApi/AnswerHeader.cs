using System.Text.Json.Nodes;

namespace Walrus.Runtime.Http.OpenApi;

/// <summary>A response header.</summary>
/// <param name="Name">The header name.</param>
/// <param name="Description">The meaning of the header.</param>
/// <param name="Schema">The schema of the value. The default is a string.</param>
/// <param name="IsAlwaysThere">Whether the response always includes the header.</param>
internal sealed record AnswerHeader(string Name, string Description, Schema? Schema = null, bool IsAlwaysThere = true)
{
    internal JsonObject ToJson()
    {
        JsonObject json = new() { ["description"] = Description, ["schema"] = (Schema ?? Schema.Text).ToJson() };
        if (IsAlwaysThere)
            json["required"] = true;
        return json;
    }
}
