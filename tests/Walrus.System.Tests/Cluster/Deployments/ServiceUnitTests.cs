namespace Walrus.System.Tests.Cluster.Deployments;

/// <summary>Tests the systemd units in <c>deploy</c>, which are for deployments without containers.</summary>
public sealed class ServiceUnitTests : IDisposable
{
    private const string Program = "/opt/walrus/Walrus.Server";

    private static readonly string Folder = Path.Combine(Repository.Root, "deploy");

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("walrus.service", "walrus.service")]
    [InlineData("walrus-node@.service", "walrus-node@0.service")]
    [InlineData("walrus-gateway.service", "walrus-gateway.service")]
    [Needs(Tool.Systemd)]
    public async Task Systemd_and_the_server_recognize_every_setting_in_a_unit(string file, string instance)
    {
        string unit = await File.ReadAllTextAsync(Path.Combine(Folder, file));
        string command = unit.Split('\n').Single(static line => line.StartsWith($"ExecStart={Program} ", StringComparison.Ordinal));
        Assert.Empty(KnownOptions.Missing(command.Split(' '), []));
        string copy = Path.Combine(_folder.Path, instance);
        await File.WriteAllTextAsync(copy, unit.Replace(Program, Environment.ProcessPath, StringComparison.Ordinal));
        // systemd only warns about unknown settings, so the output must be empty too.
        Assert.Equal(new ToolRun(0, "", ""), await ToolRun.OfAsync("systemd-analyze", "verify", copy));
    }

    [Fact]
    public async Task The_server_recognizes_every_setting_in_the_environment_file()
    {
        string[] variables = [.. (await File.ReadAllLinesAsync(Path.Combine(Folder, "environment")))
            .Where(static line => line.Contains('=') && !line.StartsWith('#')).Select(static line => line.Split('=')[0])];
        Assert.Contains("Walrus__Journal", variables);
        Assert.Empty(KnownOptions.Missing([], variables));
    }
}
