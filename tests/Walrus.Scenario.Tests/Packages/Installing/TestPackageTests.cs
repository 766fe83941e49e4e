namespace Walrus.Scenario.Tests.Packages.Installing;

/// <summary>Builds the tests of an Orleans user from the packages, in a folder outside the checkout.</summary>
[Collection("One at a time")]
[Needs(Tool.Shell, Tool.TypeScript)]
public sealed class TestPackageTests(ITestOutputHelper output) : IDisposable
{
    private const string OwnTests = """
        using Amazon.S3;
        using Microsoft.AspNetCore.Mvc.Testing;
        using Orleans.TestingHost;
        using Walrus;
        using Walrus.Scenario.Tests.Packages.Testing;
        using Walrus.Testing;
        using Xunit;

        public class OwnTests
        {
            [Fact]
            public async Task Our_cluster_runs_beside_a_network()
            {
                await using TestCluster cluster = new TestClusterBuilder(1).Build();
                await cluster.DeployAsync();
                await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { LikeProduction = true });
                var account = cluster.GrainFactory.GetGrain<IApplicationGrain>("alice", typeof(AccountGrain).FullName);
                Assert.Equal("account", await account.GetTypeNameAsync());
                await network.AssertAvailableAsync((await network.Walrus.StoreAsync("hello"u8.ToArray())).BlobId);
            }

            [Fact]
            public async Task Our_service_reaches_the_network()
            {
                await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { LikeProduction = true });
                FACTORY
                using HttpClient http = factory.CreateClient();
                string id = await (await http.PutAsync("/files", new StringContent("hello"))).Content.ReadAsStringAsync();
                Assert.Equal("hello", await network.Gateway.GetStringAsync($"/v1/blobs/{id}"));
                (await http.PostAsync("/notes/first?text=hello", null)).EnsureSuccessStatusCode();
                using IAmazonS3 s3 = network.S3.CreateClient();
                Assert.Equal(5, (await s3.GetObjectMetadataAsync("photos", "first")).ContentLength);
            }

            [Fact]
            public async Task The_examples_of_the_dotnet_guide_run()
            {
                await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { LikeProduction = true });
                Uri gateway = (await network.ListenAsync()).Gateway;
                {
                    STORE
                }
                {
                    using WalrusClient walrus = new(gateway, new() { Account = await network.CreateAccountAsync() });
                    File.WriteAllText(Path.Combine(Directory.CreateDirectory("dist").FullName, "index.html"), "game");
                    COLLECTIONS
                }
                {
                    ENCRYPTION
                    Assert.Equal([1], await walrus.ReadAllBytesAsync((await walrus.StoreAsync(new byte[] { 1 })).BlobId));
                }
            }
        }
        """;

    private const string Service = """
        using Amazon.S3;
        using Walrus;

        var builder = WebApplication.CreateBuilder(args);
        builder.AddWalrusClient("storage");
        var photos = builder.AddWalrusS3Client("photos");
        var app = builder.Build();
        app.MapPut("/files", async (Stream body, WalrusClient walrus) => (await walrus.StoreAsync(body)).BlobId.ToString());
        app.MapPost("/notes/{key}", async (string key, string text, IAmazonS3 s3) =>
            (await s3.PutObjectAsync(new() { BucketName = photos.Name, Key = key, ContentBody = text })).ETag);
        app.Run();
        """;

    private readonly UserFolder _user = new(output);

    public void Dispose() => _user.Dispose();

    [Fact]
    [Suite(Suite.Packages)]
    public async Task A_project_with_our_grain_names_runs_its_own_tests_and_those_of_the_guides()
    {
        await _user.CloneAsync();
        await _user.PackAsync(_user["clone"]);
        Directory.Delete(_user["clone"], recursive: true);
        _user.WriteProject("Api", "Microsoft.NET.Sdk.Web", "Walrus.Aspire.S3", Service);
        WriteTests();

        await _user.RunAsync("dotnet", "build", "Tests", "--verbosity", "quiet", "-m:1", "-clp:ErrorsOnly");

        Assert.Contains("Total: 11, Errors: 0, Failed: 0, Skipped: 0", await _user.RunProjectAsync("Tests"), StringComparison.Ordinal);
    }

    private void WriteTests()
    {
        string store = UserFolder.Example("use/dotnet.md", 0, ("using Walrus;", ""), ("""new Uri("http://127.0.0.1:31415")""", "gateway"));
        string tests = OwnTests.Replace("FACTORY", UserFolder.Example("use/testing.md", 3), StringComparison.Ordinal)
            .Replace("STORE", store, StringComparison.Ordinal)
            .Replace("COLLECTIONS", UserFolder.Example("use/dotnet.md", 1), StringComparison.Ordinal)
            .Replace("ENCRYPTION", UserFolder.Example("use/dotnet.md", 2), StringComparison.Ordinal);

        // The namespaces that every file imports both have a type named EncodingType.
        _user.WriteProject("Tests", "Microsoft.NET.Sdk", "Walrus.Testing.S3", tests, $"""
            <PackageReference Include="xunit.v3" Version="{UserFolder.VersionOf("xunit.v3")}" />
            <PackageReference Include="Microsoft.Orleans.Sdk" Version="{UserFolder.VersionOf("Microsoft.Orleans.Sdk")}" />
            <PackageReference Include="Microsoft.AspNetCore.Mvc.Testing"
                              Version="{UserFolder.VersionOf("Microsoft.AspNetCore.TestHost")}" />
            <ProjectReference Include="../Api/Api.csproj" />
            <Using Include="Amazon.S3;Walrus.Core.Identifiers" />
            """);
        File.WriteAllText(_user["Tests/Grains.cs"], Repository.Read("tests/Walrus.Scenario.Tests/Packages/Testing/ApplicationGrains.cs"));
        File.WriteAllText(_user["Tests/MoreFaultTests.cs"], Repository.Read("samples/Testing/MoreFaultTests.cs"));
        foreach (int example in new[] { 0, 1, 2, 4 })
            File.WriteAllText(_user[$"Tests/Example{example}.cs"], UserFolder.Example("use/testing.md", example));
    }
}
