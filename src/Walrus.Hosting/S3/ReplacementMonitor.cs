using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Health;
using Walrus.Hosting.Files;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Node.Healing;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting.S3;

/// <summary>
/// Stops S3 from packing, merging and converting blobs while <see cref="DataFolder.DisksReplaced"/> is set. Clears it once every
/// node of this process has recovered all of its blobs.
/// </summary>
internal sealed class ReplacementMonitor : IJob
{
    private readonly Marker _note;
    private readonly LocalNodes _nodes;
    private readonly NodeHealers _healers;
    private readonly CommitteeDirectory _committees;
    private volatile bool _isPaused = true;

    public ReplacementMonitor(Marker note, HealthRegistry registry, LocalNodes nodes, NodeHealers healers, CommitteeDirectory committees)
    {
        (_note, _nodes, _healers, _committees) = (note, nodes, healers, committees);
        string reason = "Disks were replaced, so S3 packs, merges and converts nothing until the nodes have recovered every blob. "
            + "If the earlier disks still exist, list both sets in --disks. "
            + $"If they are lost for good, confirm that by deleting the file {note.Path}.";
        registry.Watch(Problems.DisksReplaced, () => _isPaused ? reason : null);
    }

    public JobOptions Options { get; } = new("replaced_disks");

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public static void AddIfNoted(IServiceCollection services, ServerOptions options, ProcessParts parts)
    {
        if (parts.Nodes is not [] && options is { Disks: not null, Data.DisksReplaced: { IsSet: true } note })
        {
            services.AddSingleton(provider => ActivatorUtilities.CreateInstance<ReplacementMonitor>(provider, note));
            services.AddJob<ReplacementMonitor>();
        }
    }

    public Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (_nodes.All.Where(node => _committees.Find(node.Name) is not null).All(HasHealed))
            _note.Clear();
        _isPaused = _note.IsSet;
        return Task.FromResult(_isPaused ? StepResult.Done : StepResult.Finished);
    }

    /// <summary>
    /// Returns whether a node has finished its repair. An empty <c>Plan.Owned</c> means that the repair has not started yet.
    /// </summary>
    private bool HasHealed(LocalNode node) => _healers.For(node).Repair is { Plan.Owned.IsEmpty: false, IsComplete: true, Cursor.Left: 0 };
}
