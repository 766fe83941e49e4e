using System.Text;
using Walrus.Dashboard.Contents;

namespace Walrus.Dashboard.Tests.Contents;

public sealed class BlobInsightTests
{
    [Fact]
    public void Text_that_was_cut_in_a_letter_is_text()
    {
        byte[] text = Encoding.UTF8.GetBytes("Grüße");
        Assert.Equal(new BlobInsight.Text("Grüße", IsWhole: true), BlobInsight.Of(text, text.Length));
        Assert.Equal(new BlobInsight.Text("Gr", IsWhole: false), BlobInsight.Of(text.AsSpan(0, 3), text.Length));
    }

    [Fact]
    public void So_is_UTF_16() => Assert.All(
        SavedText.InEveryEncoding("Grüße"),
        static file => Assert.Equal(new BlobInsight.Text("Grüße", IsWhole: true), BlobInsight.Of(file, file.Length)));

    [Fact]
    public void Pictures_are_known_by_their_first_bytes()
    {
        byte[] png = [0x89, (byte)'P', (byte)'N', (byte)'G', 13, 10, 26, 10];
        Assert.StartsWith(
            "data:image/png;base64,", Assert.IsType<BlobInsight.Picture>(BlobInsight.Of(png, png.Length)).Source, StringComparison.Ordinal);
        Assert.IsType<BlobInsight.Nothing>(BlobInsight.Of(png, 10_000_000));
    }

    [Fact]
    public void Other_bytes_are_not_shown() => Assert.IsType<BlobInsight.Nothing>(BlobInsight.Of([1, 2, 0, 255], 4));
}
