using Walrus.Client.Payments;
using Walrus.Client.Tests.Network;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Tests.Payments;

public sealed class GatewayBlobsTests
{
    private static readonly BlobId Blob = BlobId.Parse(new string('A', 43));

    [Theory]
    [InlineData(ConsistencyCheck.Default, "")]
    [InlineData(ConsistencyCheck.Strict, "?strict_consistency_check=true")]
    [InlineData(ConsistencyCheck.Skip, "?skip_consistency_check=true")]
    internal async Task Consistency_check_is_sent_as_a_query_parameter(ConsistencyCheck check, string query)
    {
        List<Uri> asked = [];
        using StubHandler handler = new((request, _) =>
        {
            asked.Add(request.RequestUri!);
            return Task.FromResult(new HttpResponseMessage { Content = new ByteArrayContent([1, 2, 3]) });
        });
        using HttpClient http = new(handler) { BaseAddress = new Uri("http://gateway.test") };
        GatewayBlobs blobs = new(http, check);
        using MemoryStream copy = new();
        Assert.Null(await blobs.CopyAsync(Blob, null, await blobs.GetSizeAsync(Blob, default), null, copy, default));
        Assert.Equal([1, 2, 3], copy.ToArray());
        Assert.All(asked, uri => Assert.Equal($"/v1/blobs/{Blob}{query}", uri.PathAndQuery));
    }
}
