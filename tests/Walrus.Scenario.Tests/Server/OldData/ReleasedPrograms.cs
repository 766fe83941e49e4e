using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>The server and the CLI of the release whose data is recorded.</summary>
internal sealed class ReleasedPrograms(string server, string command)
{
    public static async Task<ReleasedPrograms> BuildAsync(string commit) =>
        new(await ReleasedServer.BuildAsync(commit), await ReleasedServer.BuildCommandAsync(commit));

    public Task<ServerProcessHandle> StartAsync(OldNetwork network, string[] options, Dictionary<string, string>? environment = null)
    {
        ServerPorts ports = ServerPorts.Find() with { NodeBase = network.NodePort };
        return StartAsync(ServerProcessHandle.Arguments(ports, network.Data, options), ports.Gateway, environment);
    }

    public Task<ServerProcessHandle> StartAsync(
        IEnumerable<string> arguments, int gatewayPort, Dictionary<string, string>? environment = null) =>
        ServerProcessHandle.StartAsync(arguments, environment, gatewayPort, server);

    /// <summary>Runs <c>walrus</c>, which must succeed, and returns its output.</summary>
    public Task<string> RunAsync(params string[] arguments) => RunAsync(environment: [], arguments);

    /// <inheritdoc cref="RunAsync(string[])"/>
    public Task<string> RunAsync(Dictionary<string, string> environment, params string[] arguments) => ServerProcess.RunAsync(
        "env", [.. environment.Select(static variable => $"{variable.Key}={variable.Value}"), "dotnet", command, .. arguments]);

    public Task BackUpAsync(OldNetwork network, params string[] options) =>
        ServerProcess.RunAsync("dotnet", [server, "backup", network.Backup, "--data", network.Data, .. options]);
}
