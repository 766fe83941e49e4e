using System.Text.RegularExpressions;
using Walrus.Network.Tests.Node.Support;

namespace Walrus.Network.Tests.Node.Http;

/// <summary>Tests the response that the <c>health</c> command reads from a node (HTTP API 7.7).</summary>
[Collection(NodeCollection.Name)]
public sealed class HealthRouteTests(NodeFixture fixture)
{
    [Theory]
    [InlineData("", false)]
    [InlineData("?detailed=false", false)]
    [InlineData("?detailed=true", true)]
    public async Task The_health_response_has_the_fields_that_the_protocol_defines(string query, bool isDetailed)
    {
        using NodeApi api = fixture.Api(fixture.Member);
        int owned = fixture.Member.Shards.Length;
        string key = Regex.Escape(Convert.ToBase64String(fixture.Member.PublicKey.Span));
        string detail = isDetailed ? ""","shardDetail":{"owned":\[.+\],"other":\[\]}""" : "";
        Assert.Matches(
            $$$"""^{"uptime":{"secs":\d+,"nanos":\d+},"epoch":3,"publicKey":"{{{key}}}","nodeStatus":"Active","eventProgress":{"persisted":\d+,"pending":\d+,"highestFinishedEventIndex":\d+},"shardSummary":{"owned":{{{owned}}},"ownedShardStatus":{"unknown":0,"ready":{{{owned}}},"inTransfer":0,"inRecovery":0},"readOnly":0}{{{detail}}},"latestCheckpointSequenceNumber":\d+}$""",
            (await api.GetAsync($"/v1/health{query}")).Data);
    }
}
