using System.Xml.Linq;
using Walrus.Client.S3;
using Walrus.Dashboard.Buckets.Files;
using Walrus.Dashboard.Buckets.Settings;

namespace Walrus.Network.Tests.Dashboard.Buckets;

public sealed class FileBrowserPartsTests
{
    [Theory]
    [InlineData("a/b.txt", "a/b.txt")]
    [InlineData("a/b/", "a/b/")]
    [InlineData("../../etc/x", "_/_/etc/x")]
    [InlineData("/a//x", "_/a/_/x")]
    [InlineData(@"C:\..\x", "C__.._x")]
    public void Zip_entry_names_cannot_escape_the_archive(string key, string name) => Assert.Equal(name, ZipDownloads.ToEntryName(key));

    [Theory]
    [InlineData("a.JPG", "binary/octet-stream", "image/jpeg")]
    [InlineData("a", "Video/MP4; codecs=avc1", "video/mp4")]
    [InlineData("a.mp3", null, "audio/mpeg")]
    [InlineData("a.pdf", "text/html", null)]
    [InlineData("a.html", null, null)]
    public void Only_media_types_are_previewed_in_the_browser(string key, string? stored, string? forced) =>
        Assert.Equal(forced, PreviewType.Of(key, stored).MediaType);

    [Fact]
    public void A_text_preview_tolerates_a_truncated_last_character()
    {
        Assert.Equal("caf", PreviewType.ReadText("café"u8[..4].ToArray()));
        Assert.Null(PreviewType.ReadText([0xff, 0x41]));
        Assert.Null(PreviewType.ReadText([0x41, 0]));
    }

    [Theory]
    [InlineData("""{"AWS": ["*"]}""", "b/*", "", "Download")]
    [InlineData("""{"AWS": "someone"}""", "b/*", "", "Custom")]
    [InlineData("\"*\"", "b/public/*", "", "Custom")]
    [InlineData("\"*\"", "b/*", """, "Condition": {"Bool": {"aws:SecureTransport": true}}""", "Custom")]
    public void A_policy_is_a_preset_only_if_its_grants_match_exactly(string users, string resource, string more, string access)
    {
        string statement = $$"""
            {"Effect": "Allow", "Principal": {{users}}, "Action": ["s3:GetObject"], "Resource": "arn:aws:s3:::{{resource}}"{{more}}}
            """;
        Assert.Equal(access, $"{AccessPolicy.Classify($$"""{"Statement": {{statement}}}""", "b")}");
    }

    [Fact]
    public void Rules_are_described_in_words_and_invalid_rules_are_rejected()
    {
        XElement rule = XElement.Parse("""
            <Rule><Status>Disabled</Status><Filter><Tag><Key>a</Key><Value>b</Value></Tag></Filter>
            <NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration></Rule>
            """);

        Assert.Equal("Files tagged a = b: delete old versions after 1 day (disabled)", BucketRules.DescribeLifecycle(rule));
        Assert.Throws<S3ClientException>(() => BucketRules.CreateLifecycle("logs/", null, null, null));
        Assert.Throws<S3ClientException>(() => BucketRules.CreateCors("https://a.example, b.example", mayWrite: true));
    }
}
