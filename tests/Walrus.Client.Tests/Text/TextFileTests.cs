using System.Text;
using Walrus.Client.Text;

namespace Walrus.Client.Tests.Text;

public sealed class TextFileTests
{
    private const string Text = "{\"name\": \"Grüße, привет\"}\r\n";

    [Fact]
    public void UTF_8_and_every_encoding_with_a_mark_decode_to_the_same_text()
    {
        foreach (byte[] file in SavedText.InEveryEncoding(Text).Append([.. Encoding.UTF32.Preamble, .. Encoding.UTF32.GetBytes(Text)]))
        {
            Assert.Equal(Text, TextFile.Decode(file));
            Assert.Equal(Text, TextFile.TryDecode(file));
            Assert.Equal(Text[..^1], TextFile.TryDecodeStart(file.AsSpan(..^1), isWhole: false));
        }
    }

    [Fact]
    public void No_encoding_is_guessed() =>
        Assert.All(SavedText.WithoutMark("Grüße"), static file => Assert.Null(TextFile.TryDecode(file)));

    [Fact]
    public void A_replacement_character_in_valid_UTF_8_is_text() => Assert.Equal("a\ufffd", TextFile.TryDecode("a\ufffd"u8));

    [Theory]
    [InlineData("01000200")]
    [InlineData("4100A7C39F55")]
    [InlineData("FFFE410000D84100")]
    [InlineData("4142C3")]
    public void Binary_data_has_no_preview(string hex) => Assert.Null(TextFile.TryDecodeStart(Convert.FromHexString(hex), isWhole: true));
}
