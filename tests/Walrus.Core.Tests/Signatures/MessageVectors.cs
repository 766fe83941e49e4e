using System.Text.Json;
using Walrus.Support.Vectors;

namespace Walrus.Core.Tests.Signatures;

/// <summary>
/// Reads the test vectors for messages, signatures and certificates as raw JSON, because they have too many shapes to model as types.
/// </summary>
internal static class MessageVectors
{
    public static JsonElement Load(string file) => VectorFile.Load<JsonElement>(file);

    public static IEnumerable<JsonElement> Each(this JsonElement element, string list) => element.GetProperty(list).EnumerateArray();

    public static string Text(this JsonElement element, string name) => element.GetProperty(name).GetString()!;

    public static byte[] Hex(this JsonElement element, string name) => Convert.FromHexString(element.Text(name));
}
