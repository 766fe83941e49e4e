using System.Text.Json;
using System.Text.Json.Serialization;

namespace Walrus.Client.Auditing;

/// <summary>The JSON serializer context for transcripts. Ids use their usual format, and other bytes use hex.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true,
    AllowOutOfOrderMetadataProperties = true, Converters = [typeof(BytesConverter)])]
[JsonSerializable(typeof(ChallengeTranscript))]
internal sealed partial class TranscriptJson : JsonSerializerContext;

internal abstract class TextConverter<T>(Func<string, T> parse, Func<T, string> format) : JsonConverter<T>
{
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        string text = reader.TokenType == JsonTokenType.String ? reader.GetString()! : throw new JsonException("Expected a string.");
        try
        {
            return parse(text);
        }
        catch (Exception ex) when (ex is FormatException or ArgumentException)
        {
            throw new JsonException(ex.Message, ex);
        }
    }

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => writer.WriteStringValue(format(value));
}

internal sealed class BytesConverter()
    : TextConverter<ReadOnlyMemory<byte>>(static text => Convert.FromHexString(text), static bytes => Convert.ToHexStringLower(bytes.Span));
