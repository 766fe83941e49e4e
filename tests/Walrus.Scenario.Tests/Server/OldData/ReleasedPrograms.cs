using Walrus.Support.Servers;

namespace Walrus.Server.Tests;

/// <summary>The server and the CLI of the release whose data is recorded.</summary>
/// <param name="server">The path of the release's <c>Walrus.Server.dll</c>, in a published folder or a built clone.</param>
internal sealed class ReleasedPrograms(string server)
{
    private string Command
    {
        get
        {
            string folder = Path.GetDirectoryName(server)!, published = Path.Combine(folder, "walrus.dll");
            string output = Path.GetRelativePath(Path.Combine(folder, "..", "..", ".."), published);
            return File.Exists(published) ? published : Path.Combine(folder, "..", "..", "..", "..", "Walrus.Cli", output);
        }
    }

    public Task<ServerProcessHandle> StartAsync(OldNetwork network, string[] options, Dictionary<string, string>? environment = null)
    {
        ServerPorts ports = ServerPorts.Find() with { NodeBase = network.NodePort };
        return StartAsync(ServerProcessHandle.Arguments(ports, network.Data, options), ports.Gateway, environment);
    }

    public Task<ServerProcessHandle> StartAsync(
        IEnumerable<string> arguments, int gatewayPort, Dictionary<string, string>? environment = null) =>
        ServerProcessHandle.StartAsync(arguments, environment, gatewayPort, server);

    /// <summary>Runs <c>walrus</c>, which must succeed, and returns its output.</summary>
    public Task<string> RunAsync(params string[] arguments) => ServerProcess.RunAsync("dotnet", [Command, .. arguments]);

    public Task BackUpAsync(OldNetwork network, params string[] options) =>
        ServerProcess.RunAsync("dotnet", [server, "backup", network.Backup, "--data", network.Data, .. options]);
}
