using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Walrus.Hosting.Options;

namespace Walrus.Architecture.Tests.Aspire;

/// <summary>
/// Checks that the server accepts the process settings in the committed manifest. AppHost's own tests check that the manifest matches the
/// output of publishing.
/// </summary>
public sealed class ManifestTests
{
    public static TheoryData<string> ProcessNames => [.. Manifest.Processes.Keys];

    [Theory, MemberData(nameof(ProcessNames))]
    public void The_server_accepts_the_options_and_variables_of_each_process(string name)
    {
        JsonElement process = Manifest.Processes[name];
        string[] arguments = Manifest.Arguments(process);
        string[] given = [.. arguments.Where((_, position) => position % 2 == 0)];
        Assert.Subset(ServerOption.All.Select(option => $"--{option.Name}").ToHashSet(), given.ToHashSet());
        ConfigurationManager configuration = new();
        foreach ((string variable, string value) in Manifest.Environment(process))
            configuration[variable.Replace("__", ":", StringComparison.Ordinal)] = value;
        foreach (ServerOption option in ServerOption.All)
            configuration[option.Key] = Manifest.Argument(process, $"--{option.Name}");
        Assert.Equal("{cluster-secret.value}", Manifest.Environment(process)["Walrus__ClusterSecret"]);
        configuration["Walrus:ClusterSecret"] = Convert.ToBase64String(System.Security.Cryptography.RandomNumberGenerator.GetBytes(32));
        ServerOptions options = ServerOptions.From(configuration);
        Assert.True(options.IsCluster);
        Assert.False(options.Dev);
    }

    [Fact]
    public void Each_storage_node_is_a_separate_process_and_none_is_external()
    {
        Assert.Equal(
            ["gateway", .. Enumerable.Range(0, Manifest.Processes.Count - 1).Select(index => $"node-{index}")],
            Manifest.Processes.Keys.Order());
        Assert.DoesNotContain(Manifest.Processes, process => IsExternal(process.Value));
    }

    [Theory, MemberData(nameof(ProcessNames))]
    public void Each_process_stores_its_data_and_keys_in_its_own_volume(string name)
    {
        JsonElement process = Manifest.Processes[name];
        JsonElement volume = Assert.Single(process.GetProperty("volumes").EnumerateArray());
        Assert.Equal(name, volume.GetProperty("name").GetString());
        Assert.False(volume.GetProperty("readOnly").GetBoolean());
        Assert.All(
            ["--data", "--keys"],
            option => Assert.StartsWith(
                volume.GetProperty("target").GetString() + "/", Manifest.Argument(process, option), StringComparison.Ordinal));
    }

    private static bool IsExternal(JsonElement process) => process.GetProperty("bindings").EnumerateObject()
        .Any(static binding => binding.Value.TryGetProperty("external", out JsonElement external) && external.GetBoolean());
}
