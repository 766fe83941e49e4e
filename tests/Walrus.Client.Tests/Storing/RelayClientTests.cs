using System.Net;
using System.Text;
using Walrus.Client.Storing;
using Walrus.Client.Tests.Network;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;

namespace Walrus.Client.Tests.Storing;

public sealed class RelayClientTests
{
    private static readonly BlobId Blob = BlobId.Parse(new string('A', 43));
    private static readonly MemoryBlobSource Bytes = new("hello"u8.ToArray());

    [Fact]
    public async Task Upload_sends_the_blob_and_returns_the_certificate()
    {
        string? query = null, body = null;
        string signature = Convert.ToBase64String(new byte[BlsSignature.Length]);
        using StubHandler relay = new(async (request, cancellation) =>
        {
            query = request.RequestUri!.PathAndQuery;
            body = await request.Content!.ReadAsStringAsync(cancellation);
            return Answer(HttpStatusCode.OK, $$$"""{"blob_id":[0],"confirmation_certificate":{"signers":[0,2,3],"serialized_message":[7,255],"signature":"{{{signature}}}"}}""");
        });
        ConfirmationCertificate certificate = await Client(relay).UploadAsync(Bytes, Blob, ObjectId.Parse("0x5"));
        Assert.Equal(($"/v1/blob-upload-relay?blob_id={Blob}&deletable_blob_object={ObjectId.Parse("0x5")}", "hello"), (query, body));
        Assert.Equal([0, 2, 3], certificate.Signers);
        Assert.Equal([7, 255], certificate.SerializedMessage.ToArray());
    }

    [Theory]
    [InlineData(HttpStatusCode.BadRequest, "the body is blob X", "the body is blob X")]
    [InlineData(HttpStatusCode.OK, "{}", "'confirmation_certificate' is missing")]
    [InlineData(
        HttpStatusCode.OK, """{"confirmation_certificate":{"signers":[-1],"serialized_message":[],"signature":""}}""", "is malformed")]
    [InlineData(
        HttpStatusCode.OK, """{"confirmation_certificate":{"signers":[1],"serialized_message":[],"signature":""}}""", "is malformed")]
    public async Task Error_or_malformed_response_throws_StoreRefusedException(HttpStatusCode code, string body, string message)
    {
        using StubHandler relay = new((_, _) => Task.FromResult(Answer(code, body)));
        StoreRefusedException refused =
            await Assert.ThrowsAsync<StoreRefusedException>(() => Client(relay).UploadAsync(Bytes, Blob, deletable: null));
        Assert.Contains(message, refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\"no_tip\"", true)]
    [InlineData("""{"send_tip":{"address":"0x1","kind":{"const":105}}}""", false)]
    public async Task IsFreeAsync_reports_whether_the_relay_requires_a_tip(string terms, bool isFree)
    {
        using StubHandler relay = new((_, _) => Task.FromResult(Answer(HttpStatusCode.OK, terms)));
        Assert.Equal(isFree, await Client(relay).IsFreeAsync());
    }

    private static RelayClient Client(StubHandler relay) =>
        new(new HttpClient(relay, disposeHandler: false) { BaseAddress = new Uri("http://relay.test") });

    private static HttpResponseMessage Answer(HttpStatusCode code, string body) =>
        new(code) { Content = new StringContent(body, Encoding.UTF8) };
}
