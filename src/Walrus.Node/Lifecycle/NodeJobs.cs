using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Jobs;

namespace Walrus.Node.Lifecycle;

/// <summary>Runs a separate job for each storage node of this process, so that a slow node delays no other.</summary>
/// <param name="arguments">Extra arguments for the job's constructor. The node and the services are passed automatically.</param>
internal sealed class NodeJobs<TJob>(IServiceProvider services, object[]? arguments = null) : IHostedService, IDisposable
    where TJob : class, IJob
{
    private readonly List<JobRunner> _runners = [.. services.GetRequiredService<LocalNodes>().All.Select(
        node => services.CreateRunner(ActivatorUtilities.CreateInstance<TJob>(services, [node, .. arguments ?? []])))];

    public Task StartAsync(CancellationToken cancellationToken) => Task.WhenAll(_runners.Select(job => job.StartAsync(cancellationToken)));

    public Task StopAsync(CancellationToken cancellationToken) => Task.WhenAll(_runners.Select(job => job.StopAsync(cancellationToken)));

    public void Dispose() => _runners.ForEach(static job => job.Dispose());
}
