using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Queries;
using Walrus.Ledger.Tests.Support;
using Walrus.Ledger.Transactions;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Blobs;

public sealed class BalancedBlobTests
{
    private const EncodingType Balanced = EncodingType.Balanced;
    private const ulong Size = 8 << 20;

    private static readonly RegisterBlob Registration =
        new(ObjectArgument.Created(0), Make.Blob(1, Size, Balanced), Make.Bytes(1), Size, (byte)Balanced, Deletable: true);

    [Fact]
    public void Balanced_blobs_are_refused_until_members_of_release_1_5_activate_the_feature()
    {
        TestLedger ledger = new(Make.Genesis(nodes: 1, shards: 301).With(Feature.CompactBlobs));
        GovernedChange activation = new GovernedChange.Activate(Feature.BalancedBlobs);
        ledger.Ok(ledger.NodeAccounts[0], ledger.Statement(ledger.NodeId(0), "1.4"));
        ledger.Aborts(Reason.EInvalidEncodingType, ledger.Developer, new ReserveSpace(3 * Size, 1), Registration);
        ledger.Aborts(Reason.EUnknownFeature, ledger.NodeAccounts[0], new ProposeChange(ledger.NodeId(0), activation, default));
        Assert.Contains("adopt-rules", ledger.Machine.ExplainMissing(Balanced), StringComparison.Ordinal);

        ledger.Ok(ledger.NodeAccounts[0], ledger.Statement(ledger.NodeId(0), "1.5"));
        ledger.Adopt(activation);

        ledger.Ok(ledger.Developer, new ReserveSpace(3 * Size, 1), Registration);
        Assert.Null(ledger.Machine.ExplainMissing(Balanced));
        ledger.CheckReplay();
    }

    [Fact]
    public void A_new_network_has_them_even_if_the_committee_orders() =>
        Assert.Null(TestLedger.WithFees().Machine.ExplainMissing(Balanced));

    // With 31 shards, a read needs 15, ten may lie, and a quorum is 21.
    [Theory]
    [InlineData(24, Reason.ENotEnoughStake)]
    [InlineData(25, null)]
    public void A_certificate_needs_enough_shards_for_a_read_beside_those_that_may_lie(int signers, string? reason)
    {
        TestLedger ledger = new(Make.Genesis(nodes: 31, shards: 31).WithNewRules());
        BlobObject blob = ledger.Register(ledger.Developer, root: 1, type: Balanced);
        byte[] message = Make.Confirmation(ledger.Machine.Epoch.Value, blob.BlobId, deletable: null);
        IEnumerable<ushort> first = Enumerable.Range(0, signers).Select(static signer => (ushort)signer);
        CertifyBlob command = new(blob.Id, Make.Certificate(ledger.Machine.CurrentCommittee, message, first));

        Assert.Equal(reason, ledger.Run(ledger.Developer, command).Status.AbortReason);
    }

    [Fact]
    public void Each_encoding_keeps_its_own_totals_through_a_burn_a_snapshot_and_expiry()
    {
        TestLedger ledger = new(Make.Genesis(nodes: 10, shards: 301).WithNewRules());
        BlobObject balanced = Store(root: 1, Balanced), compact = Store(root: 2, EncodingType.Compact);
        Store(root: 3, EncodingType.RS2);
        ledger.Ok(ledger.Developer, new BurnBlob(balanced.Id));

        LedgerMachine restored = ledger.CopyTo(new MemoryStateStore());

        Assert.InRange((double)balanced.Storage.Size / Size, 2.07, 2.2);
        Assert.Equal([Balanced, EncodingType.Compact], restored.ColumnBlobs(0, 9).Select(blob => restored.EncodingOf(blob.BlobId)));
        Assert.All(Enum.GetValues<EncodingType>(), type => Assert.Equal(new BlobTotals(1, Size), restored.CertifiedTotals(type)));
        Assert.Equal(balanced.Storage.Size + compact.Storage.Size, restored.EncodedColumnBytes);
        ledger.PassEpochs(4);
        Assert.Equal(default, ledger.Machine.CertifiedTotals(Balanced));
        ledger.CheckReplay();

        BlobObject Store(ulong root, EncodingType type) =>
            ledger.Certify(ledger.Developer, ledger.Register(ledger.Developer, root, deletable: true, size: Size, type: type));
    }

    [Fact]
    public void Pools_and_event_blobs_refuse_the_balanced_encoding()
    {
        TestLedger ledger = new(Make.Genesis(nodes: 10, shards: 301).WithNewRules());
        PoolArgument pool = PoolArgument.Pool(ledger.CreatePool(ledger.Developer, 6 * Size, epochs: 2).Id);
        (_, BlobId blob, Bytes32 root, _, byte type, _) = Registration;
        AttestEventBlob attestation = new(ledger.NodeId(0), blob, root, Size, type, EndingCheckpoint: 1, ledger.Machine.Epoch);

        ledger.Aborts(Reason.EInvalidEncodingType, ledger.Developer, new RegisterPooledBlob(pool, blob, root, Size, type, true));
        ledger.Aborts(Reason.EInvalidEncodingType, ledger.NodeAccounts[0], attestation);
    }

    [Theory]
    [InlineData(false, 4)]
    [InlineData(true, 2)]
    public void Half_of_the_shards_may_be_under_repair_unless_the_committee_orders(bool ordersByCommittee, int admitted)
    {
        Genesis genesis = Make.Genesis(nodes: 8, shards: 301).With(Feature.OpenNetwork);
        TestLedger ledger = new((ordersByCommittee ? genesis.With(GovernedParameter.CommitteeOrdering, 1) : genesis).WithNewRules());

        for (int node = 0; node < admitted; node++)
            ledger.Ok(ledger.NodeAccounts[node], new DeclareRepair(ledger.NodeId(node), ledger.Machine.Epoch));

        Assert.Equal(Reason.ETooManyRepairs, ledger.Machine.RefuseRepair(ledger.NodeId(admitted)));
    }
}
