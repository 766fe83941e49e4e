using CsCheck;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Pools;
using Walrus.Ledger.State;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.State;

/// <summary>Checks that the market and governance state round-trips through serialization after random transactions.</summary>
public sealed class MarketFormatTests
{
    private static readonly Gen<RandomOperation> Operations = Gen.Select(
        Gen.Int[0, RandomOperation.Kinds - 1], Gen.Int[0, 1000], Gen.Int[0, 1000], Gen.Int[0, 1000],
        (kind, first, second, third) => new RandomOperation(kind, first, second, third));

    [Fact, Scenario]
    public void The_market_state_and_its_objects_round_trip() => Operations.Array[60, 100].ForAll(operations =>
    {
        TestLedger ledger = new(shards: 10, capacity: 30_000_000);
        for (int i = 0; i < operations.Length; i++)
            ledger.Run(ledger.Actors[i % ledger.Actors.Count], operations[i].CommandsFor(ledger, ledger.Actors[i % ledger.Actors.Count]));
        CheckState(ledger.Machine.State);
        foreach ((_, LedgerObject item) in ledger.Machine.State.Objects.Sorted())
            CheckObject(item);
    }, iter: 10);

    private static void CheckState(LedgerState state)
    {
        byte[] bytes = Bytes(state.Markets);
        BcsReader reader = new(bytes);
        MarketState read = MarketFormat.Read(ref reader);
        reader.End();
        Assert.Equal(bytes, Bytes(read));
    }

    private static void CheckObject(LedgerObject item)
    {
        BcsWriter writer = new();
        item.Write(writer);
        BcsReader reader = new(writer.Written.Span);
        reader.U8();
        ObjectId id = ObjectId.Read(ref reader);
        Address? owner = reader.Option(static (ref BcsReader r) => Address.Read(ref r));
        LedgerObject? read = item switch
        {
            StoragePool => StoragePool.ReadFields(id, owner, ref reader),
            BlobBucket => BlobBucket.ReadFields(id, ref reader),
            BlobBucketCapability => BlobBucketCapability.ReadFields(id, owner, ref reader),
            Capability => Capability.ReadFields(id, owner, ref reader),
            _ => null,
        };
        if (read is null)
            return;
        reader.End();
        BcsWriter again = new();
        read.Write(again);
        Assert.Equal(writer.ToArray(), again.ToArray());
    }

    private static byte[] Bytes(MarketState markets)
    {
        BcsWriter writer = new();
        MarketFormat.Write(markets, writer);
        return writer.ToArray();
    }
}
