namespace Walrus.Runtime.Contracts;

/// <summary>
/// Drives one epoch of the network. The grain key is the epoch number. The grain submits the permissionless steps when they are due,
/// including the change to the next epoch. It has no authority and no clock of its own; the ledger validates each step.
/// </summary>
[Alias("walrus.epoch"), GrainInterfaceType("walrus.epoch")]
internal interface IEpochGrain : IGrainWithIntegerKey
{
    /// <summary>Reads the ledger and submits any step that is due. This method is safe to call at any time and from any process.</summary>
    [Alias("wake")]
    Task<EpochReport> WakeAsync();
}

/// <summary>The state of an epoch after its grain's last step.</summary>
/// <param name="Stage">The stage of the epoch.</param>
/// <param name="Due">When the next step is due on the network's clock, or null if there is no next step.</param>
[GenerateSerializer, Immutable, Alias("walrus.epoch-report")]
internal sealed record EpochReport([property: Id(0)] EpochStage Stage, [property: Id(1)] DateTimeOffset? Due);

/// <summary>The stage of an epoch, as seen by its grain.</summary>
internal enum EpochStage
{
    /// <summary>The network has not reached the epoch yet.</summary>
    Future,

    /// <summary>Shards are being transferred, and each node reports when it has received its shards.</summary>
    Syncing,

    /// <summary>The epoch is stable, and the next committee has not been selected yet (the ledger's ChangeDone state).</summary>
    Open,

    /// <summary>The next committee has been selected (the ledger's NextSelected state).</summary>
    Closing,

    /// <summary>The epoch has ended.</summary>
    Over,
}
