using System.Text;
using Walrus.Client.Text;

namespace Walrus.Client.Tests.Text;

public sealed class TextFileTests
{
    private const string Text = "{\"name\": \"Grüße, привет\"}\r\n";

    [Fact]
    public void Every_encoding_decodes_to_the_same_text()
    {
        foreach (byte[] file in SavedText.InEveryEncoding(Text).Append([.. Encoding.UTF32.Preamble, .. Encoding.UTF32.GetBytes(Text)]))
        {
            Assert.Equal(Text, TextFile.Decode(file));
            Assert.Equal(Encoding.UTF8.GetBytes(Text), TextFile.ToUtf8(file).ToArray());
            Assert.Equal(Text, TextFile.TryDecodeStart(file, isWhole: true));
            Assert.Equal(Text[..^1], TextFile.TryDecodeStart(file.AsSpan(..^1), isWhole: false));
        }
    }

    [Theory]
    [InlineData("01000200")]
    [InlineData("4100A7C39F55")]
    [InlineData("FFFE410000D84100")]
    [InlineData("4142C3")]
    public void Binary_data_has_no_preview(string hex) => Assert.Null(TextFile.TryDecodeStart(Convert.FromHexString(hex), isWhole: true));
}
