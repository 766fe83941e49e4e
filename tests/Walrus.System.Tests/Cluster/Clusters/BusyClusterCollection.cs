namespace Walrus.Cluster.Tests;

/// <summary>Runs its tests serially, because two busy clusters overload two processors and gateways then reject requests.</summary>
[CollectionDefinition(nameof(BusyClusterCollection), DisableParallelization = true)]
public sealed class BusyClusterCollection;
