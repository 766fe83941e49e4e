using Microsoft.AspNetCore.Http;
using Walrus.Client.Reading;
using Walrus.Gateway.Aggregating;

namespace Walrus.Network.Tests.Gateway.Aggregating;

public sealed class RangeHeaderTests
{
    [Theory]
    [InlineData("bytes=0-0", 0, 0)]
    [InlineData("bytes=0-", 0, 99)]
    [InlineData("bytes=10-19", 10, 19)]
    [InlineData("bytes=90-1000", 90, 99)]
    [InlineData("bytes=0-18446744073709551615", 0, 99)]
    [InlineData("bytes=98-9223372036854775807", 98, 99)]
    [InlineData("bytes=-1", 99, 99)]
    [InlineData("bytes=-1000", 0, 99)]
    [InlineData("bytes=-99999999999999999999999", 0, 99)]
    [InlineData("Bytes=99-", 99, 99)]
    [InlineData("bytes= 1-2 , ", 1, 2)]
    [InlineData("bytes=1-2,100-200", 1, 2)]
    public void A_single_satisfiable_range_is_parsed(string header, long first, long last)
    {
        Assert.True(RangeHeader.TryParse(header, 100, out ByteRange? range));
        Assert.Equal(new ByteRange(first, last - first + 1), range);
        Assert.Equal($"bytes {first}-{last}/100", RangeHeader.ContentRange(range!.Value, 100));
    }

    [Theory]
    [InlineData("bytes=100-")]
    [InlineData("bytes=99999999999999999999999-")]
    [InlineData("bytes=-0")]
    [InlineData("bytes=100-,200-300")]
    public void Unsatisfiable_ranges_are_rejected(string header) => Assert.False(RangeHeader.TryParse(header, 100, out _));

    [Theory]
    [InlineData("bytes=5-4")]
    [InlineData("bytes=-")]
    [InlineData("lines=0-1")]
    [InlineData("bytes=a-b")]
    [InlineData("bytes=+1-2")]
    [InlineData("bytes")]
    [InlineData("bytes=")]
    [InlineData("bytes=0-1,3-4")]
    [InlineData("bytes=0-1,-1")]
    [InlineData("bytes=100-,a")]
    public void Invalid_or_multiple_ranges_are_ignored(string header)
    {
        Assert.True(RangeHeader.TryParse(header, 100, out ByteRange? range));
        Assert.Null(range);
    }

    [Theory]
    [InlineData("bytes=0-")]
    [InlineData("bytes=-1")]
    public void The_range_is_ignored_for_an_empty_blob(string header)
    {
        Assert.True(RangeHeader.TryParse(header, 0, out ByteRange? range));
        Assert.Null(range);
    }

    [Theory]
    [InlineData("tag", true)]
    [InlineData("\"tag\"", true)]
    [InlineData("W/\"tag\"", false)]
    [InlineData("\"other\"", false)]
    [InlineData("Sat, 29 Oct 1994 19:43:31 GMT", false)]
    public void The_range_applies_only_if_If_Range_matches(string ifRange, bool isPart)
    {
        DefaultHttpContext http = new();
        http.Request.Headers.Range = "bytes=1-2";
        http.Request.Headers.IfRange = ifRange;
        Assert.True(RangeHeader.TryRead(http.Request, "tag", 100, out ByteRange? range));
        Assert.Equal(isPart, range is not null);
    }
}
