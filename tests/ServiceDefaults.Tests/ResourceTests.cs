using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace Walrus.ServiceDefaults.Tests;

/// <summary>Tests the names that identify a process to a collector.</summary>
public sealed class ResourceTests
{
    [Fact]
    public void The_resource_has_the_given_service_name_and_instance_id() =>
        Assert.Equal(("walrus-node", "node-3"), NamesWith([]));

    [Fact]
    public void OpenTelemetry_environment_variables_take_precedence()
    {
        Assert.Equal(("mine", "node-3"), NamesWith(new() { ["OTEL_SERVICE_NAME"] = "mine" }));
        Assert.Equal(("ours", "7"), NamesWith(new() { ["OTEL_RESOURCE_ATTRIBUTES"] = "service.name=ours,service.instance.id=7" }));
    }

    private static (string Service, string Instance) NamesWith(Dictionary<string, string?> variables)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Configuration.AddInMemoryCollection(variables);
        builder.AddServiceDefaults("walrus-node", "node-3");
        using IHost host = builder.Build();
        Dictionary<string, object> attributes = host.Services.GetRequiredService<MeterProvider>().GetResource().Attributes.ToDictionary();
        return ((string)attributes["service.name"], (string)attributes["service.instance.id"]);
    }
}
