using System.ComponentModel;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Walrus.Core.Identifiers;

// These types are public because the JSON source generator creates converters in the application's own assembly.

/// <summary>Converts an id to and from a JSON string. Ids can also be used as dictionary keys.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
internal class IdJsonConverter<T> : JsonConverter<T> where T : struct, IParsable<T>
{
    /// <inheritdoc/>
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.String
            ? Parse(reader.GetString()!)
            : throw new JsonException($"Expected a string for {typeof(T).Name}, but found {reader.TokenType}.");

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => writer.WriteStringValue(value.ToString());

    /// <inheritdoc/>
    public override T ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Parse(reader.GetString()!);

    /// <inheritdoc/>
    public override void WriteAsPropertyName(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
        writer.WritePropertyName(value.ToString()!);

    private protected static T Parse(string text)
    {
        try
        {
            return T.Parse(text, CultureInfo.InvariantCulture);
        }
        catch (FormatException exception)
        {
            throw new JsonException(exception.Message, exception);
        }
    }
}

/// <summary>Writes an epoch or an index as a JSON number. Also reads <c>{"value":5}</c>, which earlier releases wrote.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
internal sealed class NumberJsonConverter<T> : IdJsonConverter<T> where T : struct, IParsable<T>
{
    /// <inheritdoc/>
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var json = JsonElement.ParseValue(ref reader);
        if (json.ValueKind == JsonValueKind.Object && json.EnumerateObject().ToArray() is [{ Name: "value" or "Value" } member])
            json = member.Value;
        return json.ValueKind switch
        {
            JsonValueKind.Number => Parse(json.GetRawText()),
            JsonValueKind.String when options.NumberHandling.HasFlag(JsonNumberHandling.AllowReadingFromString) => Parse(json.GetString()!),
            _ => throw new JsonException($"Expected a number for {typeof(T).Name}, but found {json.ValueKind}."),
        };
    }

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
    {
        if (options.NumberHandling.HasFlag(JsonNumberHandling.WriteAsString))
            base.Write(writer, value, options);
        else
            writer.WriteNumberValue(long.Parse(value.ToString()!, CultureInfo.InvariantCulture));
    }
}

/// <summary>Converts an id to and from a string, for configuration binding, MVC and Json.NET.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
internal class IdTypeConverter<T> : TypeConverter where T : struct, IParsable<T>
{
    /// <inheritdoc/>
    public override bool CanConvertFrom(ITypeDescriptorContext? context, Type sourceType) => sourceType == typeof(string);

    /// <inheritdoc/>
    public override object? ConvertFrom(ITypeDescriptorContext? context, CultureInfo? culture, object value) =>
        value is string text ? T.Parse(text, CultureInfo.InvariantCulture) : base.ConvertFrom(context, culture, value);
}

/// <summary>Converts a string to an epoch or an index, for configuration binding, MVC and Json.NET dictionary keys.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
internal sealed class NumberTypeConverter<T> : IdTypeConverter<T> where T : struct, IParsable<T>
{
    /// <summary>
    /// Always returns false, although <see cref="TypeConverter.ConvertToString(object)"/> works. If this returned true, Json.NET would
    /// serialize the value as a string. It could then no longer read values that it stored earlier as <c>{"Value":5}</c>, for example in
    /// Orleans grain state.
    /// </summary>
    public override bool CanConvertTo(ITypeDescriptorContext? context, Type? destinationType) => false;
}
