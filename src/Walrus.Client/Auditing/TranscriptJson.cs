using System.Text.Json;
using System.Text.Json.Serialization;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Auditing;

/// <summary>The JSON form of transcripts: ids as everywhere, other bytes in hex.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true,
    AllowOutOfOrderMetadataProperties = true,
    Converters = [typeof(Bytes32Converter), typeof(ObjectIdJsonConverter), typeof(BlobIdJsonConverter), typeof(BytesConverter), typeof(ShardConverter)])]
[JsonSerializable(typeof(ChallengeTranscript))]
internal sealed partial class TranscriptJson : JsonSerializerContext;

internal abstract class TextConverter<T>(Func<string, T> parse, Func<T, string> format) : JsonConverter<T>
{
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        string text = reader.TokenType == JsonTokenType.String ? reader.GetString()! : throw new JsonException("Expected a text.");
        try
        {
            return parse(text);
        }
        catch (Exception invalid) when (invalid is FormatException or ArgumentException)
        {
            throw new JsonException(invalid.Message, invalid);
        }
    }

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => writer.WriteStringValue(format(value));
}

internal sealed class Bytes32Converter() : TextConverter<Bytes32>(static text => new Bytes32(Convert.FromHexString(text)), static bytes => bytes.ToString());

internal sealed class ObjectIdJsonConverter() : TextConverter<ObjectId>(ObjectId.Parse, static id => id.ToString());

internal sealed class BlobIdJsonConverter() : TextConverter<BlobId>(BlobId.Parse, static id => id.ToString());

internal sealed class BytesConverter()
    : TextConverter<ReadOnlyMemory<byte>>(static text => Convert.FromHexString(text), static bytes => Convert.ToHexStringLower(bytes.Span));

internal sealed class ShardConverter : JsonConverter<ShardIndex>
{
    public override ShardIndex Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.Number && reader.TryGetUInt16(out ushort shard) ? new ShardIndex(shard) : throw new JsonException("Expected the number of a shard.");

    public override void Write(Utf8JsonWriter writer, ShardIndex value, JsonSerializerOptions options) => writer.WriteNumberValue(value.Value);
}
