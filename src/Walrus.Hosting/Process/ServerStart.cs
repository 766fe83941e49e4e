using Microsoft.Extensions.Configuration;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Process;

/// <summary>The startup steps that differ between <c>Walrus.Server</c> and <c>walrus serve</c>.</summary>
/// <param name="ReadOptions">Adds the command line to the host's configuration, and returns the options.</param>
/// <param name="AnnounceAsync">Tells the operator that the server is ready.</param>
internal sealed record ServerStart(
    Func<IConfigurationManager, ServerOptions> ReadOptions, Func<ServerProcess, IServiceProvider, Task> AnnounceAsync)
{
    /// <summary>Creates the startup steps for a server that uses only the given options and the host's configuration.</summary>
    public static ServerStart With(IReadOnlyDictionary<string, string?> given) => new(
        configuration =>
        {
            configuration.AddInMemoryCollection(given);
            return ServerOptions.From(configuration);
        },
        static (process, services) =>
        {
            StartBanner.Print(Console.Out, process.Options, process, services);
            return Task.CompletedTask;
        });
}
