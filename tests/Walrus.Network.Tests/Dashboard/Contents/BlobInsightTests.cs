using System.Text;
using Walrus.Dashboard.Contents;

namespace Walrus.Network.Tests.Dashboard.Contents;

public sealed class BlobInsightTests
{
    [Fact]
    public void Text_that_is_truncated_inside_a_character_is_previewed_as_text()
    {
        byte[] text = Encoding.UTF8.GetBytes("Grüße");
        Assert.Equal(new BlobInsight.Text("Grüße", IsWhole: true), BlobInsight.Of(text, text.Length));
        Assert.Equal(new BlobInsight.Text("Gr", IsWhole: false), BlobInsight.Of(text.AsSpan(0, 3), text.Length));
    }

    [Fact]
    public void Text_is_previewed_in_every_Unicode_encoding() => Assert.All(
        SavedText.InEveryEncoding("Grüße"),
        static file => Assert.Equal(new BlobInsight.Text("Grüße", IsWhole: true), BlobInsight.Of(file, file.Length)));

    [Fact]
    public void Images_are_recognized_by_their_first_bytes()
    {
        byte[] png = [0x89, (byte)'P', (byte)'N', (byte)'G', 13, 10, 26, 10];
        Assert.StartsWith(
            "data:image/png;base64,", Assert.IsType<BlobInsight.Picture>(BlobInsight.Of(png, png.Length)).Source, StringComparison.Ordinal);
        Assert.IsType<BlobInsight.Nothing>(BlobInsight.Of(png, 10_000_000));
    }

    [Fact]
    public void Binary_data_has_no_preview() => Assert.IsType<BlobInsight.Nothing>(BlobInsight.Of([1, 2, 0, 255], 4));
}
