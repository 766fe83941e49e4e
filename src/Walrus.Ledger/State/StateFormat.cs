using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Expiry;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Renewing;
using Walrus.Ledger.Staking;
using Walrus.Ledger.Stores;

namespace Walrus.Ledger.State;

/// <summary>
/// Serializes the entire ledger state for hashes and snapshots. Single values come first, followed by each table in key order. The output
/// is split into frames, so that a large state never has to fit in one buffer.
/// </summary>
internal static class StateFormat
{
    private const int FrameBytes = 1 << 20;

    /// <summary>Serializes the state in frames. Each frame is valid only until the next one is requested.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> Write(LedgerState state)
    {
        BcsWriter writer = new(1 << 16);
        foreach (int length in WriteValues(state, writer))
        {
            if (length < FrameBytes)
                continue;
            yield return writer.Written;
            writer.Clear();
        }

        if (!writer.Written.IsEmpty)
            yield return writer.Written;
    }

    /// <summary>Reads a serialized state into a new bottom layer.</summary>
    /// <param name="source">The serialized values.</param>
    /// <param name="hasChallenge">Whether a storage challenge follows the tables. The bytes have no flag for it.</param>
    /// <param name="session">The empty store to fill; null to keep the state in memory.</param>
    public static LedgerState Read(ValueSource source, NetworkRules rules, bool hasChallenge, StoreSession? session)
    {
        LedgerState state = new(rules, source.Next(SystemState.Read), source.Next(EpochState.Read), source.Next(MarketFormat.Read));
        if (session is not null)
            StateLayout.Attach(session, state);
        state.ActiveSet.Value = source.Next(ActiveSet.Read);
        if (state.IsActive(Feature.OpenNetwork))
            state.Attendance.Value = source.Next(Attendance.Read);
        if (state.IsActive(Feature.GradualExpiry))
            state.Expiry.Value = source.Next(ExpiryCursor.Read);
        foreach ((Address address, Account account) in source.Table(ReadAccount))
            state.Accounts.Set(address, account);
        foreach (LedgerObject item in source.Table(LedgerObject.Read))
        {
            state.Objects.Set(item.Id, item);
            if (item is SharedBlob shared)
                state.Wrappers.Set(shared.Blob.Id, new Wrapper(shared.Id));
        }

        foreach (StorageNode node in source.Table(StorageNode.Read))
        {
            state.Nodes.Set(node.Id, node);
            state.Names.Follow(before: null, node);
        }

        foreach ((ObjectId node, StakingPool pool) in source.Table(ReadPool))
            state.Pools.Set(node, pool);
        foreach (SlashingProposal proposal in source.Table(SlashingProposal.Read))
            state.Slashings.Set(proposal.Candidate, proposal);
        foreach (BlobInfo info in source.Table(BlobInfo.Read))
            state.Blobs.Set(info.BlobId, info);

        if (hasChallenge)
            state.Challenge.Value = source.Next(EpochChallenge.Read);
        if (Tariff.Applies(state))
            state.Fees.Read(source);
        if (state.IsActive(Feature.AssuredRenewals))
            state.Renewals.Read(source);
        else
            PriceSpikes.EstimateHistory(state, ReservedPeriod.List(state));
        state.Certified.Value = CertifiedBlobs.Of(state);
        return state;
    }

    /// <summary>Writes the values one at a time, and yields the writer's length after each one.</summary>
    private static IEnumerable<int> WriteValues(LedgerState state, BcsWriter writer)
    {
        state.System.Value.Write(writer);
        state.Epochs.Value.Write(writer);
        MarketFormat.Write(state.Markets, writer);
        state.ActiveSet.Value.Write(writer);
        if (state.IsActive(Feature.OpenNetwork))
            state.Attendance.Value.Write(writer);
        if (state.IsActive(Feature.GradualExpiry))
            state.Expiry.Value.Write(writer);
        return WriteTable(state.Accounts, writer, static (w, key, account) =>
            {
                w.Value(key);
                account.Write(w);
            })
            .Concat(WriteTable(state.Objects, writer, static (w, _, item) => item.Write(w)))
            .Concat(WriteTable(state.Nodes, writer, static (w, _, node) => node.Write(w)))
            .Concat(WriteTable(state.Pools, writer, static (w, key, pool) =>
            {
                w.Value(key);
                pool.Write(w);
            }))
            .Concat(WriteTable(state.Slashings, writer, static (w, _, proposal) => proposal.Write(w)))
            .Concat(WriteTable(state.Blobs, writer, static (w, _, info) => info.Write(w)))
            .Concat(WriteChallenge(state.Challenge.Value, writer))
            .Concat(Tariff.Applies(state) ? state.Fees.Write(writer, state.Now) : [])
            .Concat(state.IsActive(Feature.AssuredRenewals) ? state.Renewals.Write(writer) : []);
    }

    // Networks without challenges keep the format that they had before challenges were introduced.
    private static IEnumerable<int> WriteChallenge(EpochChallenge challenge, BcsWriter writer)
    {
        if (challenge.IsNone)
            yield break;
        challenge.Write(writer);
        yield return writer.Written.Length;
    }

    private static IEnumerable<int> WriteTable<TKey, TValue>(
        Table<TKey, TValue> table, BcsWriter writer, Action<BcsWriter, TKey, TValue> write)
        where TKey : notnull, IComparable<TKey>
        where TValue : class
    {
        writer.U32((uint)table.Count());
        foreach ((TKey key, TValue value) in table.Ascending())
        {
            write(writer, key, value);
            yield return writer.Written.Length;
        }
    }

    private static KeyValuePair<Address, Account> ReadAccount(ref BcsReader reader) =>
        new(Address.Read(ref reader), Account.Read(ref reader));

    private static KeyValuePair<ObjectId, StakingPool> ReadPool(ref BcsReader reader) =>
        new(ObjectId.Read(ref reader), StakingPool.Read(ref reader));
}
