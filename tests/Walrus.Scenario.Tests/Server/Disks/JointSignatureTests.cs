using System.Net;
using Walrus.Network.Support.Node.Support;
using Walrus.Scenario.Tests.Server.Recovery;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>
/// Tests the single signature that a server creates for all its nodes. The tests use compact blobs, whose upload fails if the signature
/// omits any node.
/// </summary>
[LinuxOnly]
public sealed class JointSignatureTests
{
    // The larger blob does not fit in one call to a node.
    [Theory, InlineData(20_000), InlineData(8_000_000)]
    public async Task A_certificate_does_not_count_a_node_whose_sync_has_failed(int length)
    {
        await using RecoverySite site = new() { Shards = 100 };
        await site.RestartAsync();
        await (await CompactBlob.StoreAsync(site.Gateway, length)).AssertReadsAsync(site.Gateway);

        site.Disks[0].Failing = DiskCalls.Syncs;
        using ByteArrayContent content = new(new byte[length]);
        Uri route = new("/v1/blobs?encoding_type=compact", UriKind.Relative);
        using HttpResponseMessage response = await site.Gateway.PutAsync(route, content);

        Assert.Equal(HttpStatusCode.GatewayTimeout, response.StatusCode);
    }
}
