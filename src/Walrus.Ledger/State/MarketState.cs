using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;
using Walrus.Ledger.EventBlobs;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Reads;
using Walrus.Ledger.Subsidies;

namespace Walrus.Ledger.State;

/// <summary>The part of the state that belongs to markets and governance. It is layered like the rest of the state.</summary>
internal sealed class MarketState(MarketState? parent = null) : ILayer
{
    private ILayer[]? _parts;

    /// <summary>The storage pools that expire in each epoch.</summary>
    public Table<Epoch, PoolSchedule> PoolEnds { get; } = new(parent?.PoolEnds);

    public PoolChanges PoolChanges { get; } = new(parent?.PoolChanges);

    /// <summary>Each node's latest deny list and event blob attestation. A node that has submitted neither has no entry.</summary>
    public Table<ObjectId, CapabilityState> Capabilities { get; } = new(parent?.Capabilities);

    public Table<ChannelParties, ReadChannel> Channels { get; } = new(parent?.Channels);

    /// <summary>The open proposals, by id.</summary>
    public Table<ObjectId, Proposal> Proposals { get; } = new(parent?.Proposals);

    /// <summary>The staked principal, by node.</summary>
    public Table<ObjectId, NodePrincipal> Principals { get; } = new(parent?.Principals);

    public Cell<EventBlobState> EventBlobs { get; } =
        parent is null ? new(EventBlobState.Initial) : new(parent.EventBlobs);

    public Cell<SubsidyState> Subsidies { get; } =
        parent is null ? new(SubsidyState.Initial) : new(parent.Subsidies);

    public Cell<GovernanceState> Governance { get; } =
        parent is null ? new(GovernanceState.Create([])) : new(parent.Governance);

    private ILayer[] Parts =>
        _parts ??= [PoolEnds, PoolChanges, Capabilities, Channels, Proposals, Principals, EventBlobs, Subsidies, Governance];

    public void Commit()
    {
        foreach (ILayer part in Parts)
            part.Commit();
    }

    public void Clear()
    {
        foreach (ILayer part in Parts)
            part.Clear();
    }
}
