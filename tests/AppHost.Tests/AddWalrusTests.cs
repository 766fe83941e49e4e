using System.Text.Json.Nodes;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Walrus.Server.Tests;

namespace Walrus.AppHost.Tests;

/// <summary>The resource for other applications. The tests of the packages run it.</summary>
public sealed class AddWalrusTests : IDisposable
{
    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait("Category", "Cluster")]
    public async Task Published_it_is_a_container_that_keeps_its_blobs_in_a_volume()
    {
        JsonNode resources = await PublishAsync(storage => storage.WithNodes(1, shards: 10).WithDataFolder("local"));
        JsonNode container = resources["storage"]!;
        Assert.Equal("container.v1", (string?)container["type"]);
        Assert.EndsWith("Dockerfile", (string?)container["build"]!["dockerfile"], StringComparison.Ordinal);
        Assert.Null(container["args"]);
        Assert.Equal("Endpoint={storage.bindings.http.url}", (string?)container["connectionString"]);
        Assert.Equal("{storage.connectionString}", (string?)resources["service"]!["env"]!["ConnectionStrings__storage"]);

        ServerPorts ports = ServerPorts.Find();
        Dictionary<string, string> local = new()
        {
            [(string)Assert.Single(container["volumes"]!.AsArray())!["target"]!] = Path.Combine(_folder.Path, "volume"),
            ["0.0.0.0"] = "127.0.0.1",
            ["{storage.bindings.http.targetPort}"] = $"{ports.Gateway}",
            ["{storage.bindings.dashboard.targetPort}"] = $"{ServerPorts.FindRow(1)}",
        };
        Dictionary<string, string> environment = container["env"]!.AsObject().ToDictionary(item => item.Key, item => local.GetValueOrDefault($"{item.Value}", $"{item.Value}"));
        Assert.StartsWith(_folder.Path, environment["Walrus__Data"], StringComparison.Ordinal);
        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(["--node-base-port", $"{ports.NodeBase}"], environment, ports.Gateway);
        using WalrusClient walrus = new(server.Gateway);
        Assert.NotNull(await walrus.FindAsync((await walrus.StoreAsync(new MemoryStream([1]))).BlobId));
    }

    [Fact]
    public async Task It_can_be_published_as_a_connection_string() =>
        Assert.Equal("parameter.v0", (string?)(await PublishAsync(storage => storage.PublishAsConnectionString()))["storage"]!["type"]);

    [Fact]
    public async Task Two_networks_have_their_own_ports_and_data()
    {
        IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder([]);
        Dictionary<string, object> first = await VariablesAsync(builder.AddWalrus("first")), second = await VariablesAsync(builder.AddWalrus("second").WithDataFolder("kept"));

        Assert.Equal("memory", first["Walrus__Data"]);
        Assert.Equal(Path.Combine(builder.AppHostDirectory, "kept"), second["Walrus__Data"]);
        Assert.NotEqual(first["Walrus__NodeBasePort"], second["Walrus__NodeBasePort"]);

        async Task<Dictionary<string, object>> VariablesAsync(IResourceBuilder<WalrusResource> walrus)
        {
            EnvironmentCallbackContext context = new(builder.ExecutionContext, walrus.Resource);
            // The callbacks after ours, of telemetry, need a running application.
            foreach (EnvironmentCallbackAnnotation annotation in walrus.Resource.Annotations.OfType<EnvironmentCallbackAnnotation>().TakeWhile(_ => !context.EnvironmentVariables.ContainsKey("Walrus__Data")))
                await annotation.Callback(context);
            return context.EnvironmentVariables;
        }
    }

    [Fact]
    public void Bad_arguments_are_named()
    {
        IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder([]);
        IResourceBuilder<WalrusResource> storage = builder.AddWalrus("storage");

        Assert.Throws<ArgumentNullException>("builder", () => WalrusBuilderExtensions.AddWalrus(null!, "storage"));
        Assert.Throws<ArgumentNullException>("name", () => builder.AddWalrus(null!));
        Assert.Throws<ArgumentNullException>("path", () => storage.WithDataFolder(null!));
        Assert.Throws<ArgumentOutOfRangeException>("nodes", () => storage.WithNodes(11, shards: 10));
        Assert.Throws<ArgumentOutOfRangeException>("shards", () => storage.WithNodes(1, shards: 3));
    }

    private async Task<JsonNode> PublishAsync(Action<IResourceBuilder<WalrusResource>> configure)
    {
        string file = Path.Combine(_folder.Path, "manifest.json");
        IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder(["--publisher", "manifest", "--output-path", file]);
        IResourceBuilder<WalrusResource> storage = builder.AddWalrus("storage");
        configure(storage);
        builder.AddContainer("service", "service").WithReference(storage).WaitFor(storage);
        await builder.Build().RunAsync();
        string manifest = await File.ReadAllTextAsync(file);
        TestContext.Current.TestOutputHelper!.WriteLine(manifest);
        return JsonNode.Parse(manifest)!["resources"]!;
    }
}
