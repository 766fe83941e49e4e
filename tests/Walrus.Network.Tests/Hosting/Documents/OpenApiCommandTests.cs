using Microsoft.OpenApi;
using Microsoft.OpenApi.Reader;
using Walrus.Hosting.Options;

namespace Walrus.Network.Tests.Hosting.Documents;

public sealed class OpenApiCommandTests
{
    [Theory, Scenario]
    [InlineData("gateway.json")]
    [InlineData("storage-node.json")]
    public async Task Each_document_is_valid_and_complete(string file)
    {
        using TemporaryFolder folder = new();
        Assert.Equal(0, await new ServerCommand().RunAsync(["openapi", folder.Path], static _ => Task.FromResult(1)));

        ReadResult read = OpenApiDocument.Parse(
            await File.ReadAllTextAsync(Path.Combine(folder.Path, file), TestContext.Current.CancellationToken), "json");

        Assert.Empty(read.Diagnostic!.Errors);
        Assert.Empty(read.Diagnostic.Warnings);
        (string Path, OpenApiOperation Operation)[] calls =
            [.. read.Document!.Paths.SelectMany(static path => path.Value.Operations!.Values.Select(operation => (path.Key, operation)))];
        Assert.Equal(calls.Length, calls.DistinctBy(static call => call.Operation.OperationId).Count());
        Assert.All(calls, static call => Assert.Equal(
            call.Path.Split('/').Where(static segment => segment.StartsWith('{')),
            (call.Operation.Parameters ?? []).Where(static parameter => parameter.In == ParameterLocation.Path)
                .Select(static parameter => $"{{{parameter.Name}}}")));
    }

    [Fact]
    public async Task Every_schema_reference_resolves()
    {
        using TemporaryFolder folder = new();
        await new ServerCommand().RunAsync(["openapi", folder.Path], static _ => Task.FromResult(1));
        foreach (string file in Directory.EnumerateFiles(folder.Path))
        {
            string text = await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken);
            HashSet<string> schemas = [.. OpenApiDocument.Parse(text, "json").Document!.Components!.Schemas!.Keys];
            Assert.All(text.Split("\"#/components/schemas/").Skip(1).Select(static rest => rest.Split('"')[0]), name =>
                Assert.Contains(name, schemas));
        }
    }

    [Fact]
    public async Task The_command_fails_when_the_output_folder_cannot_be_created()
    {
        using TemporaryFolder folder = new();
        string file = folder.Of("taken");
        await File.WriteAllTextAsync(file, "", TestContext.Current.CancellationToken);
        Assert.Equal(1, await new ServerCommand().RunAsync(["openapi", file], static _ => Task.FromResult(0)));
    }
}
