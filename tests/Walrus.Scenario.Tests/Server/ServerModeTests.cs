using System.Net;
using Walrus.Hosting.Files;
using Walrus.Network.Support.Server;
using Walrus.Scenario.Tests.Server.OldData;
using Walrus.Scenario.Tests.Server.Recovery;

namespace Walrus.Scenario.Tests.Server;

/// <summary>Tests that a data folder remembers whether it is for production.</summary>
public sealed class ServerModeTests : IDisposable
{
    private readonly TemporaryFolder _root = new();
    private readonly ServerPorts _ports = ServerPorts.Find();

    private DataFolder Data => new(_root.Of("data"));

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task A_production_folder_and_its_backup_stay_in_production_until_they_are_converted()
    {
        Assert.False(await HasControlsAsync("--dev", "false"));
        Assert.False(await HasControlsAsync());
        await AssertRefusesDevelopmentAsync();

        (await RecoveryChecks.RunAsync(["backup", _root.Of("backup.zip"), .. ArgumentsWith()])).Succeeded();
        Directory.Delete(Data.Root, recursive: true);
        Directory.CreateDirectory(Data.Root);
        Data.ForDevelopment.Set();
        (await RecoveryChecks.RunAsync(["restore", _root.Of("backup.zip"), .. ArgumentsWith()])).Succeeded();
        await AssertRefusesDevelopmentAsync();

        Assert.True(await HasControlsAsync("--dev", "true", "--convert-to-dev", "true"));
        Assert.True(await HasControlsAsync());
    }

    [Fact]
    public async Task A_used_folder_without_a_record_is_for_production_unless_development_is_asked_for()
    {
        Assert.True(await HasControlsAsync());
        Data.ForDevelopment.Clear();
        Assert.True(await HasControlsAsync("--dev", "true"));

        Data.ForDevelopment.Clear();
        Assert.False(await HasControlsAsync());
    }

    [Fact]
    public async Task The_folder_of_an_earlier_served_server_refuses_development()
    {
        using OldNetwork network = await OldNetwork.UnpackAsync("v10", OldNetwork.Served);
        string refusal = await HostedServer.RefusalAsync(ServerProcessHandle.Arguments(_ports, network.Data, "--dev", "true"));
        Assert.Contains("is for production", refusal, StringComparison.Ordinal);
    }

    private string[] ArgumentsWith(params string[] options) =>
        [.. ServerProcessHandle.Arguments(_ports, Data.Root, ["--nodes", "1", "--shards", "4", .. options])];

    private async Task<bool> HasControlsAsync(params string[] options)
    {
        await using HostedServer server = await HostedServer.StartAsync(ArgumentsWith(options), environment: null);
        using HttpResponseMessage response = await server.Gateway.GetAsync("/dev/v1/nodes");
        return response.StatusCode == HttpStatusCode.OK;
    }

    private async Task AssertRefusesDevelopmentAsync() =>
        Assert.Contains("--convert-to-dev true", await HostedServer.RefusalAsync(ArgumentsWith("--dev", "true")), StringComparison.Ordinal);
}
