using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;
using Walrus.Ledger.EventBlobs;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Reads;
using Walrus.Ledger.Subsidies;

namespace Walrus.Ledger.State;

/// <summary>Serializes the state of markets and governance. Single values come first, followed by each table in key order.</summary>
internal static class MarketFormat
{
    public static void Write(MarketState markets, BcsWriter writer)
    {
        markets.EventBlobs.Value.Write(writer);
        markets.Subsidies.Value.Write(writer);
        markets.Governance.Value.Write(writer);
        writer.Vector(markets.PoolEnds.Sorted(), static (w, entry) =>
        {
            w.U32(entry.Key.Value);
            entry.Value.Write(w);
        });
        writer.Vector(markets.Capabilities.Sorted(), static (w, entry) =>
        {
            w.Value(entry.Key);
            entry.Value.Write(w);
        });
        writer.Vector(markets.Channels.Sorted(), static (w, entry) => entry.Value.Write(w));
        writer.Vector(markets.Proposals.Sorted(), static (w, entry) => entry.Value.Write(w));
        writer.Vector(markets.Principals.Sorted(), static (w, entry) =>
        {
            w.Value(entry.Key);
            entry.Value.Write(w);
        });
    }

    /// <summary>Reads the serialized state into a new bottom layer.</summary>
    public static MarketState Read(ref BcsReader reader)
    {
        MarketState markets = new();
        markets.EventBlobs.Value = EventBlobState.Read(ref reader);
        markets.Subsidies.Value = SubsidyState.Read(ref reader);
        markets.Governance.Value = GovernanceState.Read(ref reader);
        foreach ((Epoch end, PoolSchedule pools) in reader.Vector(ReadPoolEnd))
            markets.PoolEnds.Set(end, pools);
        foreach ((ObjectId node, CapabilityState said) in reader.Vector(ReadCapability))
            markets.Capabilities.Set(node, said);
        foreach (ReadChannel channel in reader.Vector(static (ref BcsReader r) => ReadChannel.Read(ref r)))
            markets.Channels.Set(channel.Parties, channel);
        foreach (Proposal proposal in reader.Vector(static (ref BcsReader r) => Proposal.Read(ref r)))
            markets.Proposals.Set(proposal.Id, proposal);
        foreach ((ObjectId node, NodePrincipal principal) in reader.Vector(ReadPrincipal))
            markets.Principals.Set(node, principal);
        return markets;
    }

    private static KeyValuePair<Epoch, PoolSchedule> ReadPoolEnd(ref BcsReader reader) =>
        new(new Epoch(reader.U32()), PoolSchedule.Read(ref reader));

    private static KeyValuePair<ObjectId, CapabilityState> ReadCapability(ref BcsReader reader) =>
        new(ObjectId.Read(ref reader), CapabilityState.Read(ref reader));

    private static KeyValuePair<ObjectId, NodePrincipal> ReadPrincipal(ref BcsReader reader) =>
        new(ObjectId.Read(ref reader), NodePrincipal.Read(ref reader));
}
