using System.Net.Http.Headers;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;

namespace Walrus.Network.Tests.S3.Protocol;

/// <summary>
/// Tests that a malformed or oversized policy, rule or form gets the S3 error code and a message that explains the cause.
/// </summary>
public sealed class MalformedDocumentTests(Networks networks)
{
    private const string On = "<Status>Enabled</Status>", Expires = "<Expiration><Days>1</Days></Expiration>";
    private const string AnyOrigin = "<AllowedOrigin>*</AllowedOrigin>", Get = "<AllowedMethod>GET</AllowedMethod>";
    private const string Locks = "<ObjectLockEnabled>Enabled</ObjectLockEnabled>";

    [Theory]
    [InlineData("cors", "<AllowedOrigin>", 1, "MalformedXML", "CORSConfiguration")]
    [InlineData("cors", Get, 1, "MalformedXML", "needs an AllowedOrigin")]
    [InlineData("cors", AnyOrigin + "<AllowedMethod>PATCH</AllowedMethod>", 1, "InvalidRequest", "'PATCH'")]
    [InlineData("cors", Get + "<AllowedOrigin>*.*</AllowedOrigin>", 1, "InvalidRequest", "more than one wildcard")]
    [InlineData("cors", AnyOrigin + Get + "<AllowedOrigins/>", 1, "MalformedXML", "AllowedOrigins")]
    [InlineData("cors", AnyOrigin + Get, 101, "MalformedXML", "1 to 100 rules")]
    [InlineData("lifecycle", Expires, 1, "MalformedXML", "Enabled or Disabled")]
    [InlineData("lifecycle", On, 1, "InvalidRequest", "does nothing")]
    [InlineData("lifecycle", On + "<Expiration><Days>0</Days></Expiration>", 1, "InvalidArgument", "Days")]
    [InlineData("lifecycle", On + "<Expiration><Date>2030-01-01T12:00:00Z</Date></Expiration>", 1, "InvalidArgument", "midnight")]
    [InlineData("lifecycle", On + Expires + "<Filter><Suffix>.log</Suffix></Filter>", 1, "MalformedXML", "Suffix")]
    [InlineData("lifecycle", On + Expires + "<Filter>logs/</Filter>", 1, "MalformedXML", "Filter contains text")]
    [InlineData("lifecycle", On + Expires + "<Filter><![CDATA[logs/]]></Filter>", 1, "MalformedXML", "Filter contains text")]
    [InlineData("lifecycle", On + Expires + "<Filter><And>logs/</And></Filter>", 1, "MalformedXML", "And contains text")]
    [InlineData("lifecycle", On + Expires + "<Filter Prefix='logs/'/>", 1, "MalformedXML", "unknown attribute Prefix")]
    [InlineData("lifecycle", On + Expires + "<Filter xmlns:s='x' s:Prefix='logs/'/>", 1, "MalformedXML", "unknown attribute {x}Prefix")]
    [InlineData("lifecycle", On + Expires + "<Filter type='logs/'/>", 1, "MalformedXML", "unknown attribute type")]
    [InlineData("lifecycle", On + Expires + "<Filter/><Filter><Prefix>a</Prefix></Filter>", 1, "MalformedXML", "more than one Filter")]
    [InlineData("lifecycle", On + Expires + "<Prefix><logs/></Prefix>", 1, "MalformedXML", "Prefix has the unknown element logs")]
    [InlineData("lifecycle", On + "<Expiration><Date>01.12.2099</Date></Expiration>", 1, "MalformedXML", "Invalid Date '01.12.2099'")]
    [InlineData("lifecycle", On + Expires + "<ID>same</ID>", 2, "InvalidArgument", "'same'")]
    [InlineData("lifecycle", On + Expires, 1001, "MalformedXML", "1 to 1000 rules")]
    [InlineData("lifecycle", On + Expires, 4000, "MaxMessageLengthExceeded", "262144 bytes")]
    public async Task A_malformed_CORS_or_lifecycle_rule_is_rejected(string setting, string rule, int copies, string code, string words)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        (string root, string name) = setting == "cors" ? ("CORSConfiguration", "CORSRule") : ("LifecycleConfiguration", "Rule");
        string rules = string.Concat(Enumerable.Repeat($"<{name}>{rule}</{name}>", copies));

        AssertRefused(await bucket.SendAsync($"PUT ?{setting}", $"<{root}>{rules}</{root}>".ToUtf8()), code, words);
        Assert.Equal(404, (await bucket.SendAsync($"GET ?{setting}")).Status);
    }

    [Theory]
    [InlineData("POST ?delete", "Delete", "<Object><Key>a</Key><VersionID>1</VersionID></Object>", "unknown element VersionID")]
    [InlineData("POST ?delete", "Delete", "<Object><Key>a</Key><Key>b</Key></Object>", "more than one Key")]
    [InlineData("PUT ?tagging", "Tagging", "<TagSet>team=a</TagSet>", "TagSet contains text")]
    [InlineData("PUT ?acl", "AccessControlPolicy", "<Grant/>", "unknown element Grant")]
    [InlineData("PUT ?cors", "CORSConfiguration", $"<CORSRule>{AnyOrigin}{Get}</CORSRule><Rule/>", "unknown element Rule")]
    [InlineData("PUT ?versioning", "VersioningConfiguration", $"{On}<Status>Suspended</Status>", "more than one Status")]
    [InlineData("PUT ?object-lock", "ObjectLockConfiguration", $"{Locks}<DefaultRetention/>", "unknown element DefaultRetention")]
    [InlineData("PUT ?publicAccessBlock", "PublicAccessBlockConfiguration", "true", "PublicAccessBlockConfiguration contains text")]
    [InlineData("PUT ?notification", "NotificationConfiguration", "inbox", "NotificationConfiguration contains text")]
    [InlineData("PUT ?logging", "BucketLoggingStatus", "Enabled", "BucketLoggingStatus contains text")]
    [InlineData("PUT ?encryption", "ServerSideEncryptionConfiguration", "<Rule/><Rule/>", "more than one Rule")]
    [InlineData("PUT ?ownershipControls", "OwnershipControls", "<Rule/><Rule/>", "more than one Rule")]
    [InlineData("PUT ?website", "WebsiteConfiguration", "<IndexDocument><Suffix>a</Suffix><Key/></IndexDocument>", "unknown element Key")]
    [InlineData("PUT a?retention", "Retention", "COMPLIANCE", "Retention contains text")]
    [InlineData("PUT a?retention", "Retention", "<Mode>COMPLIANCE</Mode><RetainUntilDate>01.12.2099</RetainUntilDate>", "'01.12.2099'")]
    [InlineData("PUT a?legal-hold", "LegalHold", "<Status>OFF</Status><Status>ON</Status>", "more than one Status")]
    public async Task A_document_is_rejected_if_a_part_of_it_would_be_ignored(string line, string root, string content, string words)
    {
        TestBucket bucket = await networks.CreateBucketAsync();

        AssertRefused(await bucket.SendAsync(line, $"<{root}>{content}</{root}>".ToUtf8()), "MalformedXML", words);
    }

    [Fact]
    public async Task An_upload_is_not_completed_without_a_part_whose_element_is_misspelled()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        string upload = $"a?uploadId={(await bucket.SendAsync("POST a?uploads")).All("UploadId")[0]}";
        string etag = (await bucket.SendAsync($"PUT {upload}&partNumber=1", [1])).Is("200").Headers["ETag"];
        string first = $"<Part><PartNumber>1</PartNumber><ETag>{etag}</ETag><Size>1</Size><LastModified/><ChecksumCRC32/></Part>";

        AssertRefused(await CompleteAsync($"{first}<part><PartNumber>2</PartNumber></part>"), "MalformedXML", "unknown element part");
        (await CompleteAsync(first)).Is("200");

        Task<Reply> CompleteAsync(string parts) =>
            bucket.SendAsync($"POST {upload}", $"<CompleteMultipartUpload>{parts}</CompleteMultipartUpload>".ToUtf8());
    }

    [Theory]
    [InlineData("2099-12-01")]
    [InlineData("2099-12-01T00:00:00Z")]
    [InlineData("2099-12-01T00:00:00.000000000Z")]
    [InlineData("2099-12-01T01:00:00+01:00")]
    [InlineData("Tue, 01 Dec 2099 00:00:00 GMT")]
    public async Task A_rule_may_have_indentation_comments_empty_conditions_and_any_unambiguous_date(string date)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        string document = $"""
            <LifecycleConfiguration xmlns="http://s3.amazonaws.com/doc/2006-03-01/">
              <Rule xmlns:i="http://www.w3.org/2001/XMLSchema-instance" i:type="Rule"> <!-- old logs -->
                <Filter> <And><Prefix/></And> <Prefix>logs/</Prefix> <Tag><Key/><Value/></Tag> </Filter>
                {On} <Expiration><Date>{date}</Date></Expiration>
              </Rule>
            </LifecycleConfiguration>
            """;

        (await bucket.SendAsync("PUT ?lifecycle", document.ToUtf8())).Is("200");
        Reply saved = await bucket.SendAsync("GET ?lifecycle");
        Assert.Equal(["logs/", "2099-12-01T00:00:00.000Z"], [.. saved.All("Prefix"), .. saved.All("Date")]);
    }

    [Theory]
    [InlineData("PUT /_walrus/keys", """{"name": "\ud800"}""")]
    [InlineData("PUT /_walrus/keys", """{"\ud800": 1}""")]
    [InlineData("PUT /_walrus/keys", """{"expires": "\ud800 and enough text"}""")]
    [InlineData("PUT ?policy", """{"\ud800": 1}""")]
    [InlineData("PUT ?policy", """{"Id": "\ud800", "Statement": STATEMENT}""")]
    public async Task Half_of_a_surrogate_pair_in_JSON_is_refused(string request, string json)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        string statement =
            $$"""{"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::{{bucket.Name}}/*"}""";
        byte[] body = json.Replace("STATEMENT", statement, StringComparison.Ordinal).ToUtf8();

        Assert.Equal(400, (await bucket.SendAsync(request, body)).Status);
    }

    [Fact]
    public async Task Policies_tags_and_grants_have_limits()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        string tags = string.Concat(Enumerable.Range(0, 51).Select(static n => $"<Tag><Key>{n}</Key><Value/></Tag>"));
        string grants = string.Join(',', Enumerable.Repeat("id=admin", 101));

        AssertRefused(await bucket.SendAsync("PUT ?policy", new string(' ', 20_481).ToUtf8()), "MalformedPolicy", "20480 bytes");
        AssertRefused(
            await bucket.SendAsync("PUT ?tagging", $"<Tagging><TagSet>{tags}</TagSet></Tagging>".ToUtf8()), "InvalidTag", "is 50");
        AssertRefused(await bucket.SendAsync("PUT ?acl", headers: $"x-amz-grant-read: {grants}"), "MalformedACLError", "100 grants");
    }

    [Theory]
    [InlineData("other", 1, """{"other": "x"}""", "InvalidArgument", "field 'key'")]
    [InlineData("key", 1025, """{"a": ""}""", "KeyTooLongError", "1024")]
    [InlineData("key", 70_000, """{"a": ""}""", "MaxPostPreDataLengthExceededError", "65536 bytes")]
    [InlineData("key", 1, "not JSON", "InvalidPolicyDocument", "JSON in base64")]
    [InlineData("key", 1, """["ends-with", "$key", "x"]""", "InvalidPolicyDocument", "ends-with")]
    [InlineData("key", 1, """["content-length-range", -1, 5]""", "InvalidPolicyDocument", "content-length-range")]
    public async Task A_malformed_upload_form_is_rejected(string field, int length, string conditions, string code, string words)
    {
        TestBucket bucket = await networks.CreateBucketAsync();

        AssertRefused(await bucket.PostFormAsync(new() { [field] = new string('x', length) }, [1], conditions), code, words);
        Assert.Empty(await bucket.ListAsync());
    }

    [Theory]
    [InlineData("key", "\r\n--b--\r\n", "InvalidArgument", "no field 'file'")]
    [InlineData("key", "", "MalformedPOSTRequest", "not a complete form")]
    [InlineData("file", "\r\n--b--\r\n", "InvalidArgument", "before its file")]
    public async Task An_incomplete_form_is_refused(string field, string end, string code, string words)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        ByteArrayContent form = new($"--b\r\nContent-Disposition: form-data; name=\"{field}\"\r\n\r\nvalue{end}".ToUtf8());
        form.Headers.ContentType = MediaTypeHeaderValue.Parse("multipart/form-data; boundary=b");

        AssertRefused(
            await bucket.SendAsync(new HttpRequestMessage(HttpMethod.Post, $"{bucket.Network.S3.Url}/{bucket.Name}") { Content = form }),
            code, words);
    }

    private static void AssertRefused(Reply reply, string code, string words) =>
        Assert.Contains(words, reply.Is($"400 {code}").All("Message")[0], StringComparison.Ordinal);
}
