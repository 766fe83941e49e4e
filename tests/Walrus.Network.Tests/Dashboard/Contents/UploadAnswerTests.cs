using Walrus.Dashboard.Contents;

namespace Walrus.Network.Tests.Dashboard.Contents;

public sealed class UploadAnswerTests
{
    [Theory]
    [InlineData(0, "", "The gateway cannot be reached from this browser.")]
    [InlineData(400, """{"error":{"code":400,"message":"'epochs' is too large"}}""", "'epochs' is too large")]
    [InlineData(429, "try again later", "try again later")]
    [InlineData(502, "", "The gateway returned 502.")]
    public void A_failed_upload_reports_the_error_message(int status, string body, string trouble) =>
        Assert.Equal(new UploadAnswer(null, false, trouble), UploadAnswer.Read(status, body));

    [Theory]
    [InlineData(
        """{"newlyCreated":{"blobObject":{"blobId":"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA","storage":{"endEpoch":9}}}}""", false)]
    [InlineData("""{"alreadyCertified":{"blobId":"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA","endEpoch":9}}""", true)]
    public void A_successful_upload_reports_the_blob_id_and_end_epoch(string body, bool wasKnown)
    {
        UploadAnswer answer = UploadAnswer.Read(200, body);
        Assert.Equal((default(Walrus.Core.Identifiers.BlobId), wasKnown, 9U), (answer.Blob!.Value, answer.WasKnown, answer.Ends!.Value));
    }
}
