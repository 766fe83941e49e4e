using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Events;

/// <summary>Voting on new code began.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="PackageDigest">The digest of the code.</param>
[Event(18)]
internal sealed partial record ContractUpgradeProposed(Epoch Epoch, Bytes32 PackageDigest) : EventBody;

/// <summary>A quorum has voted for new code.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="PackageDigest">The digest of the code.</param>
[Event(19)]
internal sealed partial record ContractUpgradeQuorumReached(Epoch Epoch, Bytes32 PackageDigest) : EventBody;

/// <summary>The state was migrated to the version of the new code.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="PackageId">The package id of the code.</param>
/// <param name="Version">The version of the code.</param>
[Event(20)]
internal sealed partial record ContractUpgraded(Epoch Epoch, ObjectId PackageId, ulong Version) : EventBody;

/// <summary>A protocol version was certified, or was started by the activation of a feature.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="StartEpoch">The first epoch in which the version applies.</param>
/// <param name="ProtocolVersion">The version.</param>
[Event(21)]
internal sealed partial record ProtocolVersionUpdated(Epoch Epoch, Epoch StartEpoch, ulong ProtocolVersion) : EventBody;

/// <summary>A code upgrade was authorized.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="PackageDigest">The digest of the code.</param>
/// <param name="Version">The version of the code.</param>
[Event(108)]
internal sealed partial record UpgradeAuthorized(Epoch Epoch, Bytes32 PackageDigest, ulong Version) : EventBody;

/// <summary>An authorized code upgrade was published.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="PackageDigest">The digest of the code.</param>
/// <param name="PackageId">The package id of the code.</param>
/// <param name="Version">The version of the code.</param>
[Event(109)]
internal sealed partial record UpgradeCommitted(Epoch Epoch, Bytes32 PackageDigest, ObjectId PackageId, ulong Version) : EventBody;

/// <summary>A capability was permanently destroyed.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="CapabilityId">The capability.</param>
[Event(110)]
internal sealed partial record CapabilityBurned(Epoch Epoch, ObjectId CapabilityId) : EventBody;
