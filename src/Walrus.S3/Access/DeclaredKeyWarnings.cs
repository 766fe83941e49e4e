using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client.S3;

namespace Walrus.S3.Access;

/// <summary>
/// At startup, checks the policies of the configured access keys. Logs a warning for each part of a policy that has no effect.
/// </summary>
internal sealed partial class DeclaredKeyWarnings(S3Setup setup, ILogger<DeclaredKeyWarnings> logger) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (S3KeyOrder key in setup.Settings.Keys)
        {
            foreach (string warning in KeyRequirements.Check(key))
                LogWarning(key.Name, warning);
        }

        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    [LoggerMessage(1, LogLevel.Warning, "The policy of the S3 key '{Name}' has a part without effect. {Warning}")]
    private partial void LogWarning(string? name, string warning);
}
