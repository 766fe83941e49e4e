using System.Text;
using System.Text.Json;
using Walrus.Client.Http;
using Walrus.Client.Json;

namespace Walrus.Client.Tests.Http;

/// <summary>Tests the JSON rules that all bodies share, using a committee and a store response as examples.</summary>
public sealed class ApiJsonTests
{
    private const string Committee =
        """{"epoch":3,"members":[{"nodeId":"0x1","name":"a","url":"http://a.test","blsKey":"+/8=","shards":[0],"stake":"7"}]}""";

    [Theory]
    [InlineData("\"epoch\":3,", "")]
    [InlineData("\"epoch\":3", "\"epoch\":{\"of\":[\"another form\"]}")]
    [InlineData("\"name\"", "\"added\":[null],\"name\"")]
    public void Unneeded_properties_may_be_missing_or_have_any_type(string part, string changed) =>
        Assert.Equal(7UL, StakeWith(part, changed));

    [Theory]
    [InlineData("\"nodeId\":\"0x1\",", "", "nodeId")]
    [InlineData("\"0x1\"", "\"one\"", "nodeId")]
    [InlineData("\"a\"", "null", "name")]
    [InlineData("[0]", "null", "shards")]
    [InlineData("[0]", "[65536]", "shards")]
    [InlineData("[{", "[null,{", "members")]
    [InlineData("\"7\"", "7", "stake")]
    [InlineData("\"7\"", "\"-7\"", "stake")]
    [InlineData("\"7\"", "\"18446744073709551616\"", "stake")]
    [InlineData(",\"stake\":\"7\"", "", "stake")]
    [InlineData(Committee, "null", "null")]
    public void Missing_or_malformed_required_property_is_named_in_the_error(string part, string changed, string cause) =>
        Assert.Contains(cause, Assert.Throws<FormatException>(() => StakeWith(part, changed)).Message, StringComparison.Ordinal);

    [Fact]
    public void Null_is_written_unless_the_property_is_optional()
    {
        Assert.Equal(
            $$"""{"nodeId":"0x{{new string('0', 64)}}","name":"ä","url":null,"blsKey":"+/8=","shards":[],"stake":"18446744073709551615"}""",
            Json(new MemberBody(default, "ä", null, [0xfb, 0xff], [], ulong.MaxValue, null)));
        Assert.Equal(
            $$$"""{"alreadyCertified":{"blobId":"{{{new string('A', 43)}}}","event":{"txDigest":"x","eventSeq":"1"},"endEpoch":2}}""",
            Json(new BlobStoreResultBody(AlreadyCertified: new(default, null, new("x", 1UL), 2))));
    }

    private static ulong StakeWith(string part, string changed) =>
        ApiJson.Read<CommitteeBody>(JsonElement.Parse(Committee.Replace(part, changed, StringComparison.Ordinal)))
            .ToDetails().Single().Stake;

    private static string Json(object body) => Encoding.UTF8.GetString(WalrusJson.ToUtf8(json => ApiJson.Write(json, body)));
}
