using System.Xml.Linq;
using CsCheck;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.S3;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Protocol.Requests;
using Walrus.Testing;
using static Walrus.Network.Support.S3.Keys;

namespace Walrus.Scenario.Tests.S3.Access;

/// <summary>Sends every S3 operation with two callers, of which one is narrowed by a policy or is a session of the other.</summary>
public sealed class KeyNarrowingTests(Networks networks) : IAsyncLifetime
{
    private const string Arn = "arn:aws:s3:::bucket", Form = "FORM key", Link = "LINK key";

    private static readonly Gen<string> Actions = Gen.OneOf(
        Gen.OneOf("*", "Get*", "Put*", "Delete*", "List*", "*Object*"),
        Gen.Enum<S3Action>().Where(S3Actions.NeedsBucket).Select(static action => $"{action}"));

    private static readonly Gen<string> Conditions = Gen.OneOf(
        "{}", "{}", "{}", """{"StringEquals": {"s3:ExistingObjectTag/kind": "test"}}""", """{"StringLike": {"s3:prefix": "k*"}}""",
        """{"Null": {"s3:RequestObjectTagKeys": "false"}}""", """{"Null": {"s3:VersionId": "true"}}""");

    private static readonly Gen<string> KeyPolicies = Gen.Select(
            Gen.OneOf("Allow", "Allow", "Allow", "Deny"), Gen.OneOf("Action", "Action", "NotAction"), Actions,
            Gen.OneOf("*", "*", Arn, $"{Arn}/*", $"{Arn}/k*", $"{Arn}-*"), Conditions,
            static (effect, field, action, resource, condition) =>
                Statement(effect, action, resource, condition).Replace("\"Action", $"\"{field}", StringComparison.Ordinal))
        .Array[1, 4].Select(static statements => Policy(statements));

    private static readonly Gen<string[]> BucketPolicies = Gen.Select(
            Gen.OneOf("Allow", "Deny"), Actions, Conditions, static (effect, action, condition) => $$"""
                {"Effect": "{{effect}}", "Principal": "*", "Action": "s3:{{action}}", "Resource": ["ARN", "ARN/*"],
                    "Condition": {{condition}} }
                """)
        .Array[0, 2];

    private static readonly Gen<S3KeyOrder> Limits = Gen.OneOf(
        new S3KeyOrder(), new S3KeyOrder(), new S3KeyOrder(User: "guest"), new S3KeyOrder(ReadOnly: true),
        new S3KeyOrder(Buckets: ["bucket"]), new S3KeyOrder(Buckets: ["other", "bucket"]), new S3KeyOrder(Buckets: ["other"]));

    private WalrusNetwork _network = null!;
    private TestBucket _root = null!;
    private Call[] _calls = [];
    private string[] _bucketPolicy = [];
    private string _version = "";
    private int _permitted, _refused;

    private sealed record Call(string Line, string Headers = "", string Body = "");

    public async ValueTask InitializeAsync()
    {
        _network = await networks.StartAsync(Database.Sqlite);
        _root = await (await TestBucket.CreateAsync(_network)).EnableLockAsync();
        await TestBucket.CreateAsync(_network, "other");
        await ResetAsync();

        // Find out which candidates are real S3 operations, by sending each with an unknown key. A real operation reaches the signature
        // check and gets 403. Anything else fails earlier, with another status.
        TestBucket stranger = _root with { Key = new S3Credentials("unknown", "unknown") };
        List<Call> routed = [];
        foreach (Call call in ListCandidates())
        {
            if ((await SendAsync(stranger, call)).Status == 403)
                routed.Add(call);
        }

        _calls = [.. routed];
        Assert.InRange(_calls.Length, 100, 200);
    }

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task A_key_with_a_policy_never_does_what_the_same_key_without_it_may_not()
    {
        await Gen.Select(Limits, KeyPolicies, BucketPolicies).ForAllAsync(CompareAsync, iter: 40);
        Assert.True(_permitted > 200 && _refused > 200, $"Only {_permitted} requests were permitted and {_refused} refused.");

        async Task CompareAsync((S3KeyOrder Limits, string Policy, string[] BucketPolicy) drawn)
        {
            TestBucket plain = await _root.WithKeyAsync(drawn.Limits);
            TestBucket narrowed = await _root.WithKeyAsync(drawn.Limits with { Policy = drawn.Policy });
            await AssertNarrowerAsync(narrowed, plain, drawn.BucketPolicy);
        }
    }

    [Fact]
    public async Task A_session_never_does_what_its_parent_may_not()
    {
        Gen<string?> optional = Gen.Select(Gen.Bool, KeyPolicies, static (has, policy) => has ? policy : null);
        await Gen.Select(Gen.Int[0, 3], Limits, optional, optional, BucketPolicies).ForAllAsync(CompareAsync, iter: 16);
        Assert.True(_permitted > 50 && _refused > 50, $"Only {_permitted} requests were permitted and {_refused} refused.");

        async Task CompareAsync((int Kind, S3KeyOrder Limits, string? OfParent, string? OfSession, string[] BucketPolicy) drawn)
        {
            TestBucket parent = drawn.Kind == 0 ? _root : await _root.WithKeyAsync(drawn.Limits with { Policy = drawn.OfParent });
            await AssertNarrowerAsync(await parent.WithSessionAsync(drawn.OfSession), parent, drawn.BucketPolicy);
        }
    }

    [Fact]
    public async Task A_session_of_root_can_neither_administer_nor_change_a_bucket_whatever_the_policies_allow()
    {
        _bucketPolicy = ["""{"Effect": "Allow", "Principal": "*", "Action": "s3:*", "Resource": ["ARN", "ARN/*"]}"""];
        await ResetAsync();
        TestBucket session = await _root.WithSessionAsync(Policy(Statement("Allow", "*", "*")));
        Call[] reserved = Array.FindAll(_calls, IsReserved);

        Assert.InRange(reserved.Length, 25, 100);
        foreach (Call call in reserved)
            Assert.Equal((call, "403 AccessDenied"), (call, (await SendAsync(session, call)).Outcome));

        // Creating the existing bucket again changes nothing.
        static bool IsReserved(Call call) => call.Line.Contains("/_walrus", StringComparison.Ordinal)
            || call.Headers.Contains("bypass", StringComparison.Ordinal)
            || (call.Line != "PUT ?" && call.Line.Split(' ') is ["PUT" or "DELETE", ['?', ..] or "/bucket-new"]);
    }

    [Fact]
    public async Task A_policy_that_allows_everything_changes_nothing_and_one_that_denies_everything_covers_every_operation()
    {
        TestBucket plain = await _root.WithKeyAsync(new()), allowing = await _root.WithPolicyKeyAsync(Statement("Allow", "*", "*"));
        TestBucket denying = await _root.WithPolicyKeyAsync(Statement("Allow", "*", "*"), Statement("Deny", "*", "*"));
        foreach (Call call in _calls)
        {
            Assert.Equal((call, (await SendAsync(plain, call)).Outcome), (call, (await SendAsync(allowing, call)).Outcome));
            Reply denied = await SendAsync(denying, call);
            bool isRefused = denied.Status == 403 || (call.Line == "POST ?delete" && NamesIn(denied) is [])
                || denied.Text.Contains("takes no versionId", StringComparison.Ordinal);
            Assert.True(isRefused, $"{call} gave {denied.Outcome}.");
        }
    }

    private static IEnumerable<Call> ListCandidates()
    {
        // The invalid value ping=0 makes a listen request fail after the access check, instead of staying open.
        IEnumerable<Call> plain =
            from method in (string[])["GET", "HEAD", "PUT", "POST", "DELETE"]
            from target in (string[])["/?", "?", "key?", "key?versionId=VERSION&"]
            from subresource in S3Request.Subresources.Order().Prepend("")
            let line = $"{method} {target}{subresource}{(subresource == "events" ? "&ping=0" : "")}"
            select new Call(line, Body: method is "PUT" or "POST" ? BodyOf(subresource) : "");
        const string Copy = "x-amz-copy-source: bucket/key", Bypass = "x-amz-bypass-governance-retention: true";
        return
        [
            .. plain, new(Form), new(Link), new("GET missing"), new("PUT key", Copy), new("PUT key?uploadId=1&partNumber=1", Copy),
            new("PUT /other/key", $"{Copy}?versionId=VERSION"), new("PUT key", "x-amz-acl: public-read"),
            new("PUT key", "x-amz-tagging: kind=new"), new("PUT key", Locks.Header(days: 1, "GOVERNANCE")),
            new("DELETE key?versionId=VERSION", Bypass), new("PUT key?retention", Bypass, "<Retention/>"), new("PUT /bucket-new"),
            new("PUT /bucket-new", "x-amz-acl: public-read"), new("GET /_walrus/status"), new("GET /_walrus/keys"),
            new("POST /_walrus/keys"), new("PUT /_walrus/keys", Body: "{}"), new("POST /_walrus/snapshot"),
        ];
    }

    /// <summary>
    /// Returns the request body to send for a subresource. Most subresources get an empty body, because the server checks access before it
    /// parses the body. The others need a valid body, because their access check reads it.
    /// </summary>
    private static string BodyOf(string subresource) => subresource switch
    {
        "delete" => "<Delete><Object><Key>key</Key></Object><Object><Key>missing</Key></Object></Delete>",
        "tagging" => "<Tagging><TagSet><Tag><Key>kind</Key><Value>new</Value></Tag></TagSet></Tagging>",
        "retention" => "<Retention/>",
        "legal-hold" => "<LegalHold><Status>OFF</Status></LegalHold>",
        _ => "",
    };

    /// <summary>Returns the bucket names in a listing, or the object keys in the response to a batch delete.</summary>
    private static string[] NamesIn(Reply reply)
    {
        if (reply.Text.Contains("\"buckets\":[", StringComparison.Ordinal))
            return [.. reply.Json(S3Json.Default.S3StatusBody).Buckets.Select(static bucket => bucket.Name)];
        IEnumerable<XElement> elements = reply.Text.StartsWith('<') ? XElement.Parse(reply.Text).Descendants() : [];
        return
        [
            .. from name in elements
               where (name.Parent!.Name.LocalName, name.Name.LocalName) is ("Bucket", "Name") or ("Deleted", "Key")
               select name.Value,
        ];
    }

    private async Task AssertNarrowerAsync(TestBucket narrowed, TestBucket plain, string[] bucketPolicy)
    {
        _bucketPolicy = bucketPolicy;
        await ResetAsync();
        foreach (Call call in _calls)
        {
            Reply with = await SendAsync(narrowed, call);
            (_permitted, _refused) = with.Status == 403 ? (_permitted, _refused + 1) : (_permitted + 1, _refused);
            if (with.Status == 403)
                continue;
            Reply without = await SendAsync(plain, call);
            bool isSubset = with.Status == without.Status && !NamesIn(with).Except(NamesIn(without)).Any();
            Assert.True(isSubset, $"{call} gave {with.Outcome} for the narrowed caller, and {without.Outcome} for the other.");
        }
    }

    /// <summary>Sends a request, and undoes any change that could affect the access check of the next request.</summary>
    private async Task<Reply> SendAsync(TestBucket caller, Call call)
    {
        S3Signer signer = new(new Uri(_network.S3.Url), caller.Key!.AccessKey, caller.Key.SecretKey, TimeProvider.System);
        Dictionary<string, string> token = caller.Token is null ? [] : new() { ["X-Amz-Security-Token"] = caller.Token };
        Reply reply = await (call.Line switch
        {
            Form => caller.PostFormAsync(new() { ["key"] = "key" }, [1]),
            Link => caller.SendAsync(
                new HttpRequestMessage(HttpMethod.Get, signer.Presign(HttpMethod.Get, "/bucket/key", TimeSpan.FromHours(1), token))),
            _ => caller.SendAsync(WithVersion(call.Line), call.Body.ToUtf8(), WithVersion(call.Headers)),
        });
        if (reply.Status < 300 && call.Line.Split(' ')[0] is not ("GET" or "HEAD" or "LINK"))
            await ResetAsync();
        return reply;

        string WithVersion(string text) => text.Replace("VERSION", _version, StringComparison.Ordinal);
    }

    private async Task ResetAsync()
    {
        await _root.DeleteAsync("?policy");
        await _root.SendAsync("DELETE /bucket-new");
        Reply stored = await _root.PutAsync("key", [1], $"x-amz-tagging: kind=test|{Locks.Header(days: 1, "GOVERNANCE")}");
        _version = stored.Headers[S3Request.VersionHeader];
        if (_bucketPolicy is not [])
            await _root.SetPolicyAsync(_bucketPolicy);
    }
}
