using CsCheck;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Tests.Support;
using Walrus.Ledger.Transactions;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Renewing;

public sealed class CapacityTests
{
    private const ulong Size = 1000;

    private static readonly ulong Encoded = (ulong)new Core.Parameters.RedStuffParameters(13).EncodedLength((long)Size);

    [Theory]
    [InlineData(true, null, "Renewal")]
    [InlineData(false, Reason.EStorageExceeded, "Paid")]
    public void Assured_renewals_allow_extending_a_blob_into_a_sold_out_epoch(bool hasNewRules, string? reason, string lane)
    {
        var ledger = TestLedger.WithFees(hasNewRules);
        ObjectId shared = ledger.Share(root: 1, epochs: 1, funds: 100_000);
        BlobObject own = ledger.Store(ledger.Developer, root: 2, epochs: 1);
        Assert.Null(ledger.Machine.FindSoldOutEpoch());
        ledger.BuyUp(ahead: 5);

        Assert.Equal(Enum.Parse<Lane>(lane), ledger.BidOf(ledger.Sign(ledger.Treasury, new ExtendSharedBlob(shared, 10))).Lane);
        Assert.Equal(reason, ledger.Run(ledger.Treasury, new ExtendSharedBlob(shared, 10)).Status.AbortReason);
        Assert.Equal(reason, ledger.Run(ledger.Developer, new ExtendBlob(own.Id, 10)).Status.AbortReason);
        ledger.Aborts(Reason.EStorageExceeded, ledger.Developer, new ReserveSpace(1, 6));
        Assert.Equal(ledger.Machine.Epoch.Plus(5), ledger.Machine.FindSoldOutEpoch());
    }

    [Fact]
    public void A_tiny_blob_in_a_huge_reservation_is_not_exempt_from_the_capacity_limit()
    {
        var ledger = TestLedger.WithFees();
        TransactionEffects effects = ledger.Ok(ledger.Developer, new ReserveSpace(50_000_000, 2), Registration(ObjectArgument.Created(0)));
        BlobObject blob = ledger.Certify(ledger.Developer, ledger.Machine.FindBlobObject(effects.Created.Single())!);
        ledger.BuyUp(ahead: 2);

        ledger.Aborts(Reason.EStorageExceeded, ledger.Developer, new ExtendBlob(blob.Id, 1));
        Assert.Empty(ledger.Ok(ledger.Developer, new RenewBlob(blob.Id, blob.End, 1, MaxPrice: 100)).Events);
    }

    [Fact]
    public void An_invalid_blob_is_not_exempt_from_the_capacity_limit()
    {
        var ledger = TestLedger.WithFees();
        BlobObject blob = ledger.Store(ledger.Developer, root: 2, epochs: 1);
        byte[] message = Make.Message(ledger.Machine.Epoch.Value, new InvalidBlobIdMessage(blob.BlobId));
        ledger.Ok(ledger.Treasury, new InvalidateBlobId(Make.Certificate(ledger.Machine.CurrentCommittee, message, 0, 1, 2)));
        ledger.BuyUp(ahead: 1);

        ledger.Aborts(Reason.EStorageExceeded, ledger.Developer, new ExtendBlob(blob.Id, 1));
    }

    [Fact]
    public void A_pool_is_exempt_from_the_capacity_limit_only_for_its_certified_blobs()
    {
        var ledger = TestLedger.WithFees();
        ObjectId pool = ledger.CreatePool(ledger.Developer, Encoded, epochs: 1).Id;
        PooledBlob blob = ledger.RegisterPooled(ledger.Developer, pool, root: 1);
        ledger.BuyUp(ahead: 1);

        ledger.Aborts(Reason.EStorageExceeded, ledger.Developer, new ExtendPool(PoolArgument.Pool(pool), 1));
        ledger.CertifyPooled(ledger.Developer, blob, pool);
        ledger.Ok(ledger.Developer, new ExtendPool(PoolArgument.Pool(pool), 1));
    }

    [Fact]
    public void An_oversold_epoch_admits_new_blobs_only_within_the_voted_capacity()
    {
        var ledger = TestLedger.WithFees(capacity: Encoded);
        BlobObject blob = ledger.Store(ledger.Developer, root: 2, epochs: 1);
        ObjectId bought = ledger.BuyUp(ahead: 1)!.Value;
        ledger.Ok(ledger.Developer, new ExtendBlob(blob.Id, 1));
        ledger.PassEpochs(1);

        Epoch next = ledger.Machine.Epoch.Plus(1);
        ledger.Aborts(Reason.EStorageExceeded, ledger.Treasury, new ReserveSpaceFor(Encoded + 1, next, next.Plus(1)));
        ledger.Aborts(Reason.EStorageExceeded, ledger.Treasury, Registration(bought));
        ledger.Ok(ledger.Developer, new DeleteBlob(blob.Id));
        ledger.Ok(ledger.Treasury, Registration(bought));
    }

    [Fact, Scenario]
    public void Live_blobs_never_exceed_the_highest_voted_capacity() => Gen.Int.ForAll(
        seed =>
        {
            Random random = new(seed);
            var ledger = TestLedger.WithFees(capacity: 4 * Encoded);
            ulong highest = 4 * Encoded;
            for (int step = 0; step < 400; step++)
            {
                TakeRandomStep(ledger, random);
                highest = Math.Max(highest, ledger.Machine.State.Nodes.Sorted()[0].Value.Votes.NodeCapacity);

                // The nodes use these records to decide which blobs to store.
                int copies = ledger.Machine.State.Blobs.Sorted().Sum(static blob => blob.Value.Objects.Count + blob.Value.Pooled.Count);
                Assert.InRange((ulong)copies * Encoded, 0UL, highest);
                Assert.Equal((ulong)copies * Encoded, ledger.Machine.State.Renewals.Space.Value.Bytes);
            }

            ledger.CheckReplay();
        },
        iter: 10);

    private static RegisterBlob Registration(ObjectArgument space) => new(space, Make.Blob(1, Size), Make.Bytes(1), Size, 1, true);

    /// <summary>
    /// Performs a random operation. The operations buy future space while it is available, and then extend blobs into those epochs.
    /// </summary>
    private static void TakeRandomStep(TestLedger ledger, Random random)
    {
        Epoch now = ledger.Machine.Epoch, start = now.Plus((uint)random.Next(4));
        StorageReservation? space = Pick<StorageReservation>(found => found.Covers(now));
        BlobObject? blob = Pick<BlobObject>(found => found.End > now);
        StoragePool? pool = Pick<StoragePool>(found => found.End > now);
        int kind = random.Next(24);
        if (kind == 0)
            ledger.VoteCapacity((ulong)random.Next(2, 6) * Encoded);
        if (kind is 1 or 2)
            ledger.PassEpochs(1);
        Command? command = kind switch
        {
            >= 3 and < 8 => new ReserveSpaceFor(Encoded, start, start.Plus(1)),
            >= 8 and < 12 when space is not null => Registration(space.Id),
            >= 12 and < 18 when blob is { CertifiedEpoch: null } => ledger.Certification(blob),
            >= 12 and < 15 when blob is not null => new ExtendBlob(blob.Id, 2),
            >= 15 and < 18 when blob is not null => new RenewBlob(blob.Id, blob.End, 2, MaxPrice: 100),
            18 when blob is not null => random.Next(2) == 0 ? new DeleteBlob(blob.Id) : new BurnBlob(blob.Id),
            19 when space is not null => new CreatePoolWithReservation(space.Id),
            20 or 21 when pool is not null =>
                new RegisterPooledBlob(PoolArgument.Pool(pool.Id), Make.Blob(1, Size), Make.Bytes(1), Size, 1, true),
            22 when pool is not null => new ExtendPool(PoolArgument.Pool(pool.Id), 2),
            23 when pool is not null => new DeletePooledBlob(PoolArgument.Pool(pool.Id), Make.Blob(1, Size)),
            _ => null,
        };
        if (command is not null)
            ledger.Run(ledger.Developer, command);

        T? Pick<T>(Func<T, bool> fits) where T : LedgerObject =>
            ledger.Machine.State.Objects.Sorted().Select(static entry => entry.Value).OfType<T>().Where(fits).MinBy(_ => random.Next());
    }
}
