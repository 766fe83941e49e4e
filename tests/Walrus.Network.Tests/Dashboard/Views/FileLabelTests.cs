using Walrus.Dashboard.Views;
using Walrus.Ledger.Blobs;

namespace Walrus.Network.Tests.Dashboard.Views;

public sealed class FileLabelTests
{
    [Theory]
    [InlineData("content-disposition", "attachment; filename=\"a b.txt\"", "a b.txt", null)]
    [InlineData("content-disposition", "inline; filename*=UTF-8''gr%C3%BC%C3%9Fe.txt", "grüße.txt", null)]
    [InlineData("name", "film.mp4", "film.mp4", null)]
    [InlineData("name", "a\u202etxt.exe", "a\\u202etxt.exe", null)]
    [InlineData("content-type", "image/png", null, "image/png")]
    [InlineData("_walrusBlobType", "quilt", null, "quilt")]
    [InlineData("colour", "red", null, null)]
    public void Names_and_types_come_from_attributes(string key, string value, string? name, string? type) =>
        Assert.Equal(new FileLabel(name, type), FileLabel.Of(BlobAttributes.Empty.With(key, value)));
}
