using System.Text.Encodings.Web;
using System.Text.Json;

namespace Walrus.Client.Http;

/// <summary>Writes JSON in the style that all services use: compact, and without escaping Base64 characters.</summary>
internal static class WalrusJson
{
    /// <summary>The media type of JSON bodies.</summary>
    public const string MediaType = "application/json";

    /// <summary>The media type of BCS bodies.</summary>
    public const string BcsMediaType = "application/octet-stream";

    /// <summary>Options for <see cref="Utf8JsonWriter"/>: <c>+</c> and non-ASCII characters stay as they are.</summary>
    public static JsonWriterOptions WriterOptions { get; } = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Runs <paramref name="write"/> and returns its output as UTF-8.</summary>
    public static byte[] ToUtf8(Action<Utf8JsonWriter> write)
    {
        using MemoryStream buffer = new();
        using (Utf8JsonWriter writer = new(buffer, WriterOptions))
            write(writer);
        return buffer.ToArray();
    }

    /// <summary>Writes a success response in the storage nodes' wrapper: <c>{"success":{"code":200,"data":…}}</c>.</summary>
    public static byte[] SuccessToUtf8(int code, Action<Utf8JsonWriter> writeData) => ToUtf8(writer =>
    {
        writer.WriteStartObject();
        writer.WriteStartObject("success"u8);
        writer.WriteNumber("code"u8, code);
        writer.WritePropertyName("data"u8);
        writeData(writer);
        writer.WriteEndObject();
        writer.WriteEndObject();
    });
}
