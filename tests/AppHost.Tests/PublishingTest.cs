using System.Text.Json.Nodes;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;

#pragma warning disable ASPIREPIPELINES001 // The warnings are in the summary of the pipeline.

namespace Walrus.AppHost.Tests;

/// <summary>The base class for tests that publish an application with the network <c>storage</c>, and a service.</summary>
public abstract class PublishingTest : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private PipelineSummary _summary = new();

    protected string Folder => _folder.Path;

    /// <summary>The warnings of the last publication.</summary>
    protected IEnumerable<string> Warnings => _summary.Items.Where(item => item.Key == "Warning").Select(item => item.Value);

    public void Dispose()
    {
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Returns the resources of the manifest.</summary>
    protected async Task<JsonNode> PublishAsync(Action<IResourceBuilder<WalrusResource>> configure)
    {
        string file = Path.Combine(Folder, "manifest.json");
        IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder(["--publisher", "manifest", "--output-path", file]);
        IResourceBuilder<WalrusResource> storage = builder.AddWalrus("storage");
        configure(storage);
        builder.AddContainer("service", "service").WithReference(storage).WaitFor(storage);
        builder.Pipeline.AddStep("read-summary", step => Task.FromResult(_summary = step.Summary), requiredBy: "publish-manifest");
        await builder.Build().RunAsync();
        string manifest = await File.ReadAllTextAsync(file);
        TestContext.Current.TestOutputHelper!.WriteLine(manifest);
        return JsonNode.Parse(manifest)!["resources"]!;
    }
}
