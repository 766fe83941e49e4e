namespace Walrus.System.Tests.Cluster.Clusters;

/// <summary>Runs its tests serially, because two busy clusters overload two processors and gateways then reject requests.</summary>
[CollectionDefinition(nameof(BusyClusterCollection), DisableParallelization = true)]
public sealed class BusyClusterCollection;
