using Microsoft.Extensions.Configuration;
using Walrus.Client.Files;
using Walrus.Hosting.Options;
using Walrus.Hosting.Serving;

namespace Walrus.Network.Tests.Hosting.Serving;

/// <summary>
/// Provides a data folder and disks, so that tests can compute the options of <c>walrus serve</c> without starting a server.
/// </summary>
internal sealed class ServeSite : IDisposable
{
    public TemporaryFolder Root { get; } = new();

    public ServedFolder Folder => new(Root.Of("data"));

    public Dictionary<string, string?> Variables { get; } = [];

    public TimeProvider Time { get; set; } = TimeProvider.System;

    /// <summary>The container in which the server runs, if any.</summary>
    public ContainerFolders? Container { get; set; }

    /// <summary>Creates folders with these names, and returns their paths.</summary>
    public string[] Disks(string names) => [.. names.Split(' ').Select(name => Directory.CreateDirectory(Root.Of(name)).FullName)];

    /// <param name="options">Alternating option names and values. The names have no leading dashes.</param>
    public ServeRequest Request(string[] disks, params string[] options) =>
        new(disks, options.Chunk(2).Append(["data", Folder.Root]).ToDictionary(static pair => pair[0], static pair => pair[1]));

    public ServerOptions Plan(ServeRequest request)
    {
        using ConfigurationManager configuration = new();
        configuration.AddInMemoryCollection(Variables);
        return new ServePlan(request, configuration, Time) { Container = Container }.Make();
    }

    /// <summary>Simulates a successful start: computes the options and writes the server's settings files.</summary>
    public ServerOptions Start(ServeRequest request)
    {
        ServerOptions options = Plan(request);
        options.Served!.Save(options);
        return options;
    }

    /// <summary>Writes the settings with which release 1.4 would have founded a server.</summary>
    public void FoundAsRelease14(string[] disks, SelfSignedCertificate? certificate = null) =>
        new ServeSettings(disks, new() { ["nodes"] = $"{disks.Length}" }) { SelfSigned = certificate }.Save(Folder);

    public void AssertRefuses(ServeRequest request, string cause) =>
        Assert.Contains(cause, Assert.Throws<OptionException>(() => Plan(request)).Message, StringComparison.Ordinal);

    public void Dispose() => Root.Dispose();
}
