using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;

namespace Walrus.Scenario.Tests.S3.Protocol;

public sealed class RefusalTests(Networks networks)
{
    [Theory]
    [InlineData("GET missing", "", "404 NoSuchKey", "missing")]
    [InlineData("GET /nowhere/key", "", "404 NoSuchBucket", "nowhere")]
    [InlineData("PUT /Upper", "", "400 InvalidBucketName", "lower-case")]
    [InlineData("PUT /ab", "", "400 InvalidBucketName", "3 to 63")]
    [InlineData("PUT /a.-b", "", "400 InvalidBucketName", "dot")]
    [InlineData("PUT /10.0.0.1", "", "400 InvalidBucketName", "IP address")]
    [InlineData("PUT ", "x-amz-acl: public-read", "409 BucketAlreadyOwnedByYou", "stays private")]
    [InlineData("DELETE ", "", "409 BucketNotEmpty", "Delete its objects")]
    [InlineData("PATCH key", "", "405 MethodNotAllowed", "PATCH")]
    [InlineData("PUT key", "Content-MD5: short", "400 InvalidDigest", "16 bytes")]
    [InlineData("PUT key", "Content-MD5: 1B2M2Y8AsgTpgAmY7PhCfw==", "400 BadDigest", "MD5")]
    [InlineData("PUT key", "x-amz-checksum-crc32: AAAAAA==|x-amz-checksum-crc32c: AAAAAA==", "400 InvalidRequest", "only one")]
    [InlineData("PUT key", "x-amz-content-sha256: nonsense", "400 InvalidArgument", "UNSIGNED-PAYLOAD")]
    [InlineData("PUT key", "x-amz-storage-class: GLACIER", "400 InvalidStorageClass", "STANDARD")]
    [InlineData("PUT key", "x-amz-copy-source: bucket-only", "400 InvalidArgument", "bucket/key")]
    [InlineData("PUT key", "x-amz-copy-source: a/%ff", "400 InvalidURI", "UTF-8")]
    [InlineData("PUT key?partNumber=1", "", "400 InvalidArgument", "uploadId")]
    [InlineData("PUT key?partNumber=10001&uploadId=x", "", "400 InvalidArgument", "10000")]
    [InlineData("PUT key?partNumber=1&uploadId=x", "", "404 NoSuchUpload", "aborted")]
    [InlineData("POST key?uploads", "x-amz-checksum-algorithm: SHA256|x-amz-checksum-type: FULL_OBJECT", "400 InvalidRequest", "SHA256")]
    [InlineData("POST ?delete", "", "400 MalformedXML", "Delete")]
    [InlineData("GET key", "Range: bytes=3-", "416 InvalidRange", "3 bytes")]
    [InlineData("GET key?partNumber=2", "", "416 InvalidPartNumber", "has 1")]
    [InlineData("GET key?response-content-type=a%0D%0AInjected:1", "", "400 InvalidArgument", "content-type")]
    [InlineData("GET ?max-keys=-1", "", "400 InvalidArgument", "max-keys")]
    [InlineData("GET ?list-type=2&continuation-token=*", "", "400 InvalidArgument", "earlier page")]
    [InlineData("GET ?object-lock", "", "404 ObjectLockConfigurationNotFoundError", "object-lock")]
    [InlineData("GET ?policy", "", "404 NoSuchBucketPolicy", "policy")]
    [InlineData("PUT ?inventory", "", "501 NotImplemented", "?inventory")]
    [InlineData("PUT key?renameObject", "", "501 NotImplemented", "?renameObject")]
    [InlineData("PUT key", "x-amz-server-side-encryption: aws:kms", "501 NotImplemented", "KMS")]
    [InlineData("PUT key", "x-amz-server-side-encryption: ROT13", "400 InvalidArgument", "AES256")]
    [InlineData("PUT key", "x-amz-server-side-encryption-customer-algorithm: AES256", "400 InvalidArgument", "three headers")]
    [InlineData("PUT key", "x-amz-acl: everyone", "400 InvalidArgument", "public-read")]
    [InlineData("PUT key", "x-amz-grant-read: id=misspelt", "400 InvalidArgument", "unknown user")]
    [InlineData("PUT key", "x-amz-tagging: =empty", "400 InvalidTag", "1 to 128")]
    [InlineData("PUT key", "x-amz-object-lock-mode: COMPLIANCE", "400 InvalidArgument", "together")]
    [InlineData("PUT key", "x-amz-object-lock-legal-hold: ON", "400 InvalidRequest", "no object lock")]
    [InlineData("PUT key", "x-amz-expected-bucket-owner: another", "403 AccessDenied", "does not belong")]
    [InlineData("PUT key?tagging", "", "400 MalformedXML", "Tagging")]
    [InlineData("PUT ?versioning", "", "400 MalformedXML", "VersioningConfiguration")]
    [InlineData("PUT ?acl", "", "400 MissingSecurityHeader", "x-amz-acl")]
    [InlineData("POST ", "", "412 PreconditionFailed", "multipart/form-data")]
    [InlineData("DELETE key?versionId=3", "", "400 InvalidArgument", "versionId")]
    [InlineData("DELETE missing", "If-Match: *", "404 NoSuchKey", "missing")]
    [InlineData("POST /_walrus/keys?readonly=true", "", "400 InvalidArgument", "read-only")]
    public async Task Invalid_request_returns_an_error_code_and_message_and_changes_nothing(
        string line, string headers, string outcome, string words)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.PutAsync("key", [1, 2, 3]);

        Reply reply = (await bucket.SendAsync(line, headers: headers)).Is(outcome);

        Assert.Contains(words, reply.All("Message")[0], StringComparison.Ordinal);
        Assert.Equal(reply.Headers["x-amz-request-id"], reply.All("RequestId")[0]);
        await bucket.AssertHoldsAsync("key", [1, 2, 3]);
    }

    [Fact]
    public async Task Oversized_keys_metadata_and_XML_documents_are_rejected()
    {
        TestBucket bucket = await networks.CreateBucketAsync();

        await bucket.PutAsync(new string('é', 512), []);
        (await bucket.SendAsync($"PUT {new string('é', 512)}x")).Is("400 KeyTooLongError");
        (await bucket.SendAsync("PUT key", headers: $"x-amz-meta-a: {new string('x', 9000)}")).Is("400 MetadataTooLarge");
        (await bucket.SendAsync("POST ?delete", string.Concat(Enumerable.Repeat("<Delete>", 500_000)).ToUtf8())).Is("400 MalformedXML");
        (await bucket.SendAsync("POST ?delete",
            "<!DOCTYPE Delete [<!ENTITY a 'a'>]><Delete><Object><Key>&a;</Key></Object></Delete>".ToUtf8())).Is("400 MalformedXML");
        (await bucket.SendAsync("POST ?delete", new byte[9 << 20])).Is("400 MaxMessageLengthExceeded");
    }
}
