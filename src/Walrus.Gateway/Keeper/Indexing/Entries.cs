using System.Collections.Concurrent;
using System.Numerics;
using System.Text;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Contracts;
using Walrus.Ledger.Evm;

namespace Walrus.Gateway.Keeper.Indexing;

/// <summary>An order or an endowment that is assigned to this keeper, with the blobs that its root covers.</summary>
internal abstract class Entry
{
    protected Entry(string folder, byte[] contents)
    {
        Folder = folder;
        Flaw = IndexFolder.FindNote(folder, IndexFolder.Declined) is { } reason ? Encoding.UTF8.GetString(reason) : null;
        if (RootContents.Find(IndexFolder.FindNote(folder, IndexFolder.Listed) ?? contents) is not { } found)
            Flaw = $"its contents are neither 1 to {BlobTree.MaxBlobs} blob ids nor a collection";
        else if (found.IsCollection)
            Collection = found.Ids[0];
        else
            Tree = new BlobTree(found.Ids);
    }

    public string Folder { get; }

    /// <summary>
    /// The collection whose manifest lists the blobs, or null if the blobs were already listed when this entry was created.
    /// </summary>
    public BlobId? Collection { get; }

    /// <summary>The tree of the blobs. For a collection, this is null until the manifest has been read.</summary>
    public BlobTree? Tree { get; private set; }

    /// <summary>The reason why the keeper permanently declines this entry, or null.</summary>
    public string? Flaw { get; private set; }

    public IReadOnlyList<BlobId> Blobs => Tree?.Blobs ?? (Collection is { } id ? [id] : []);

    public void List(IEnumerable<BlobId> blobs)
    {
        BlobTree tree = new(blobs);
        if (tree.Blobs.Length > BlobTree.MaxBlobs)
        {
            Decline($"the collection has more than {BlobTree.MaxBlobs} blobs");
            return;
        }

        IndexFolder.Record(Folder, IndexFolder.Listed, new RootContents([.. tree.Blobs], IsCollection: false).ToBytes());
        Tree = tree;
    }

    public void Decline(string reason)
    {
        IndexFolder.Record(Folder, IndexFolder.Declined, Encoding.UTF8.GetBytes(reason));
        Flaw = reason;
    }
}

/// <summary>An order from a final block.</summary>
internal sealed class OrderEntry(Order terms, string folder, byte[] contents) : Entry(folder, contents)
{
    public Bytes32 Id { get; } = terms.Id;

    public Order Terms => terms;

    /// <summary>Whether the order was settled in a final block.</summary>
    public bool IsClosed { get; set; } = IndexFolder.FindNote(folder, IndexFolder.Settled) is not null;

    /// <summary>The order's state in the latest block when it was last queried. A chain reorganization can reopen the order.</summary>
    public OrderState State { get; set; } = OrderState.Open;

    /// <summary>
    /// Whether the keeper polls the order's state. Anyone can place worthless orders for only the cost of gas, so polling starts once the
    /// order is fully uploaded and pays enough.
    /// </summary>
    public bool IsWatched { get; set; }

    /// <summary>The time of the last upload, or the time at which this process discovered the order.</summary>
    public DateTimeOffset LastUpload { get; set; }

    /// <summary>The lengths of the uploads that are staged in the order's folder.</summary>
    public ConcurrentDictionary<BlobId, long> Staged { get; } = new();

    /// <summary>The lock that is held while the order's files are being changed or stored.</summary>
    public SemaphoreSlim Turn { get; } = new(1, 1);
}

/// <summary>An endowment from a final block.</summary>
internal sealed class EndowmentEntry(Bytes32 id, string folder, byte[] contents) : Entry(folder, contents)
{
    public BigInteger Id { get; } = AbiReader.NumberOf(id);

    /// <summary>The endowment's state in a final block, or null until it has been read.</summary>
    public Endowment? Terms { get; set; }

    /// <summary>Whether an event has arrived since the state was last read.</summary>
    public bool HasChanged { get; set; } = true;

    /// <summary>A newer state from a block that is not final yet.</summary>
    public EndowmentReading? Unconfirmed { get; set; }

    /// <summary>The earliest time for the next claim attempt. It is set when the latest block shows that no claim is due.</summary>
    public DateTimeOffset NextClaimCheck { get; set; }

    /// <summary>The event of the first claim that paid this keeper. The keeper was never paid for any earlier time.</summary>
    private byte[]? FirstClaim { get; set; } = IndexFolder.FindNote(folder, IndexFolder.Claimed);

    /// <summary>The event of the first claim that paid this keeper since the rate was last raised.</summary>
    private byte[]? FirstClaimAtRate { get; set; } = IndexFolder.FindNote(folder, IndexFolder.ClaimedAtRate);

    public void RecordClaim(byte[] data)
    {
        IndexFolder.Record(Folder, IndexFolder.Claimed, data);
        IndexFolder.Record(Folder, IndexFolder.ClaimedAtRate, data);
        FirstClaim ??= data;
        FirstClaimAtRate ??= data;
    }

    /// <summary>
    /// Records a rate increase. The keeper still owes the time that was paid at the lower rate, but must not value it at the new rate.
    /// </summary>
    public void RecordRaise()
    {
        File.Delete(Path.Combine(Folder, IndexFolder.ClaimedAtRate));
        FirstClaimAtRate = null;
    }

    /// <summary>
    /// Lists the periods for which this keeper has been paid: the period at the current rate, then the whole period at the initial rate.
    /// </summary>
    public IEnumerable<PaidTime> ListPaidTimes()
    {
        if (Terms is not { RatePerDay.Sign: > 0 } terms)
            yield break;
        if (FirstClaimAtRate is { } recent)
            yield return PaidTime.Since(recent, terms.RatePerDay);
        if (FirstClaim is { } first)
            yield return PaidTime.Since(first, terms.FirstRatePerDay);
    }
}

/// <summary>
/// A period for which an endowment has paid the keeper at least the given rate. It runs from the given date to the paid-until date.
/// </summary>
internal sealed record PaidTime(ulong From, BigInteger RatePerDay)
{
    public static PaidTime Since(byte[] claimEvent, BigInteger ratePerDay)
    {
        AbiReader claim = new(claimEvent);
        BigInteger seconds = claim.Number() * Endowment.Day / ratePerDay;
        return new PaidTime(ulong.CreateSaturating(claim.U64() - seconds), ratePerDay);
    }
}
