using Walrus.Client.Json;
using Walrus.Hosting.Health;

namespace Walrus.Network.Tests.Hosting.Health;

public sealed class ProcessNamesTests
{
    [Fact]
    public void Under_Aspire_a_process_has_the_name_of_its_resource_and_replicas_also_have_their_ids()
    {
        ProcessStatusBody[] processes =
            [UnderAspire("gateway", "gsvezrdv"), UnderAspire("reader", "abcdefgh"), UnderAspire("reader", "qrstuvwx")];

        Assert.Equal(
            ["gateway", "reader-abcdefgh", "reader-qrstuvwx"],
            ProcessStatusBody.NameByResource(processes).Select(static process => process.Name));
    }

    [Fact]
    public void A_resource_does_not_take_the_name_of_a_process_outside_Aspire()
    {
        ProcessStatusBody[] processes = [UnderAspire("node-1", "gsvezrdv"), Describe("node-1", resource: null)];

        Assert.Equal(["node-1-gsvezrdv", "node-1"], ProcessStatusBody.NameByResource(processes).Select(static process => process.Name));
    }

    [Theory]
    [InlineData("host-1:31415", null, null)]
    [InlineData("frontend", "walrus", null)]
    [InlineData("walrus-0", "walrus", "service.instance.id=walrus-0")]
    [InlineData("gsvezrdv", null, "service.instance.id=gsvezrdv")]
    public void Elsewhere_a_process_keeps_its_instance_id(string instance, string? service, string? attributes) =>
        Assert.Equal((instance, null), ProcessNames.Choose(instance, service, attributes));

    private static ProcessStatusBody UnderAspire(string service, string instance)
    {
        (string name, string? resource) = ProcessNames.Choose(instance, service, $"service.instance.id={instance}");
        return Describe(name, resource);
    }

    private static ProcessStatusBody Describe(string name, string? resource) =>
        new(name, Answers: true, [], IsOrderer: false, 0, [], [], Resource: resource);
}
