using System.Xml.Linq;
using Walrus.Client.S3;
using Walrus.Dashboard.Buckets.Files;
using Walrus.Dashboard.Buckets.Settings;

namespace Walrus.Dashboard.Tests.Buckets;

public sealed class FileBrowserPartsTests
{
    [Theory]
    [InlineData("a/b.txt", "a/b.txt")]
    [InlineData("a/b/", "a/b/")]
    [InlineData("../../etc/x", "_/_/etc/x")]
    [InlineData("/a//x", "_/a/_/x")]
    [InlineData(@"C:\..\x", "C__.._x")]
    public void An_entry_of_an_archive_stays_inside_it(string key, string name) => Assert.Equal(name, ZipDownloads.ToEntryName(key));

    [Theory]
    [InlineData("a.JPG", "binary/octet-stream", "image/jpeg")]
    [InlineData("a", "Video/MP4; codecs=avc1", "video/mp4")]
    [InlineData("a.mp3", null, "audio/mpeg")]
    [InlineData("a.pdf", "text/html", null)]
    [InlineData("a.html", null, null)]
    public void Only_media_load_in_the_browser(string key, string? stored, string? forced) =>
        Assert.Equal(forced, PreviewType.Of(key, stored).MediaType);

    [Fact]
    public void Text_may_end_in_half_a_character()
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
    public void A_policy_has_a_name_only_if_it_grants_exactly_that(string users, string resource, string more, string access)
    {
        string statement = $$"""
            {"Effect": "Allow", "Principal": {{users}}, "Action": ["s3:GetObject"], "Resource": "arn:aws:s3:::{{resource}}"{{more}}}
            """;
        Assert.Equal(access, $"{AccessPolicy.Classify($$"""{"Statement": {{statement}}}""", "b")}");
    }

    [Fact]
    public void Rules_read_as_sentences_and_bad_ones_are_refused()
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
