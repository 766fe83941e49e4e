using System.ComponentModel;
using System.Globalization;
using System.Text.Json;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;

namespace Walrus.Core.Tests.Identifiers;

public sealed class ConverterTests
{
    private const string Hex = "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f";

    private static readonly Bytes32 Bytes = new(Convert.FromHexString(Hex));

    [Fact]
    public void Ids_are_serialized_as_strings()
    {
        QuiltPatchId patch = new(new BlobId(Bytes), new QuiltColumns(new SliverIndex(1), new SliverIndex(2)));

        AssertConverts(Bytes, $"\"{Hex}\"");
        AssertConverts(new ObjectId(Bytes), $"\"0x{Hex}\"");
        AssertConverts(new Address(Bytes), $"\"0x{Hex}\"");
        AssertConverts(new BlobId(Bytes), "\"AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8\"");
        AssertConverts(patch, "\"AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8BAQACAA\"");
    }

    [Fact]
    public void Epochs_and_indexes_are_serialized_as_numbers()
    {
        AssertConverts(new Epoch(uint.MaxValue), "4294967295");
        AssertConverts(new ShardIndex(65535), "65535");
        AssertConverts(new SliverIndex(7), "7");
        AssertConverts(new SliverPairIndex(8), "8");
    }

    [Theory, InlineData("""{"Value":5}"""), InlineData("""{"value":5}"""), InlineData("\"5\"")]
    public void An_epoch_can_be_read_from_the_legacy_object_format_or_a_quoted_number(string json) =>
        Assert.Equal(new Epoch(5), JsonSerializer.Deserialize<Epoch>(json, JsonSerializerOptions.Web));

    [Theory, InlineData("-1"), InlineData("1.5"), InlineData("4294967296"), InlineData("\"5\""), InlineData("{}"), InlineData("null")]
    public void An_invalid_epoch_is_rejected(string json) => Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<Epoch>(json));

    [Theory]
    [InlineData("""[{"bytes":{}}]""", "Expected a string for BlobId, but found StartObject.")]
    [InlineData("[null]", "Expected a string for BlobId, but found Null.")]
    [InlineData("""["abc"]""", "'abc' is not a blob id: 43 characters of URL-safe base64.")]
    public void An_invalid_id_is_rejected_with_its_JSON_path(string json, string message)
    {
        JsonException refusal = Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<BlobId[]>(json));

        Assert.Equal((message, "$[0]"), (refusal.Message, refusal.Path));
    }

    private static void AssertConverts<T>(T value, string json) where T : struct, IParsable<T>
    {
        string text = json.Trim('"');
        Assert.Equal(json, JsonSerializer.Serialize(value));
        Assert.Equal(value, JsonSerializer.Deserialize<T>(json));
        Assert.Null(JsonSerializer.Deserialize<T?>("null"));

        Dictionary<T, int> map = new() { [value] = 1 };
        Assert.Equal($"{{\"{text}\":1}}", JsonSerializer.Serialize(map));
        Assert.Equal(map, JsonSerializer.Deserialize<Dictionary<T, int>>($"{{\"{text}\":1}}"));

        TypeConverter converter = TypeDescriptor.GetConverter(typeof(T));
        Assert.Equal(text, converter.ConvertToInvariantString(value));
        Assert.Equal(value, converter.ConvertFromInvariantString(text));

        Assert.Equal(value, T.Parse(text, CultureInfo.InvariantCulture));
        Assert.True(T.TryParse(text, null, out T parsed) && parsed.Equals(value));
        Assert.All(new[] { null, "", text + "!", "-" + text }, static invalid => Assert.False(T.TryParse(invalid, null, out _)));
        Assert.StartsWith("'?' is not ", Assert.Throws<FormatException>(() => converter.ConvertFromInvariantString("?")).Message);
    }
}
