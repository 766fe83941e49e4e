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

public sealed class CompactBlobTests
{
    private const EncodingType Compact = EncodingType.Compact;
    private const ulong Size = 8 << 20;

    private static readonly RegisterBlob Registration =
        new(ObjectArgument.Created(0), Make.Blob(1, Size, Compact), Make.Bytes(1), Size, (byte)Compact, Deletable: true);

    private readonly TestLedger _ledger = new(Make.Genesis(nodes: 10, shards: 301).WithNewRules());

    [Fact]
    public void Compact_blobs_are_refused_until_upgraded_members_activate_the_feature()
    {
        TestLedger ledger = new(Make.Genesis(nodes: 1, shards: 301).With(Feature.AssuredRenewals));
        GovernedChange activation = new GovernedChange.Activate(Feature.CompactBlobs);
        ledger.Aborts(Reason.EInvalidEncodingType, ledger.Developer, new ReserveSpace(2 * Size, 1), Registration);
        ledger.Aborts(Reason.EUnknownFeature, ledger.NodeAccounts[0], new ProposeChange(ledger.NodeId(0), activation, default));
        Assert.Contains("adopt-rules", ledger.Machine.ExplainMissing(EncodingType.Compact), StringComparison.Ordinal);

        ledger.Ok(ledger.NodeAccounts[0], ledger.Statement(ledger.NodeId(0), "1.3"));
        ledger.Adopt(activation);

        ledger.Ok(ledger.Developer, new ReserveSpace(2 * Size, 1), Registration);
        Assert.Null(ledger.Machine.ExplainMissing(EncodingType.Compact));
        ledger.CheckReplay();
    }

    [Fact]
    public void A_network_that_the_committee_orders_needs_a_separate_vote()
    {
        LedgerMachine machine = TestLedger.WithFees().Machine;

        Assert.Empty(machine.MissingRules());
        Assert.Contains("enable-feature CompactBlobs", machine.ExplainMissing(EncodingType.Compact), StringComparison.Ordinal);
    }

    [Fact]
    public void Registration_checks_the_compact_size_and_id()
    {
        ulong encoded = Register(root: 2).Storage.Size;
        Assert.InRange((double)encoded / Size, 1.49, 1.6);

        _ledger.Aborts(Reason.EResourceSize, _ledger.Developer, new ReserveSpace(encoded - 1, 1), Registration);
        _ledger.Aborts(Reason.EInvalidBlobId, _ledger.Developer, new ReserveSpace(6 * Size, 1), Registration with { EncodingType = 1 });
        _ledger.Aborts(
            Reason.EInvalidBlobId, _ledger.Developer, new ReserveSpace(encoded, 1), Registration with { BlobId = Make.Blob(1, Size) });
    }

    [Theory]
    [InlineData(EncodingType.RS2, null)]
    [InlineData(Compact, Reason.ENotEnoughStake)]
    public void Only_a_compact_blob_needs_the_signature_of_every_member(EncodingType type, string? reason)
    {
        BlobObject blob = _ledger.Register(_ledger.Developer, root: 1, type: type);
        byte[] message = Make.Confirmation(_ledger.Machine.Epoch.Value, blob.BlobId, deletable: null);
        CertifyBlob byNine = new(blob.Id, Make.Certificate(_ledger.Machine.CurrentCommittee, message, 0, 1, 2, 3, 4, 5, 6, 7, 8));

        Assert.Equal(reason, _ledger.Run(_ledger.Developer, byNine).Status.AbortReason);
    }

    [Fact]
    public void The_encoding_and_size_survive_a_burn_and_a_snapshot()
    {
        BlobObject blob = Store(root: 1);
        _ledger.Store(_ledger.Developer, root: 2, epochs: 3);
        _ledger.Ok(_ledger.Developer, new BurnBlob(blob.Id));

        LedgerMachine restored = _ledger.CopyTo(new MemoryStateStore());

        Assert.Equal(Compact, restored.FindBlob(blob.BlobId)!.EncodingType);
        Assert.Equal(blob.BlobId, Assert.Single(restored.ColumnBlobs(position: 0, limit: 9)).BlobId);
        Assert.Equal(new BlobTotals(1, Size), restored.CertifiedTotals(Compact));
        Assert.Equal(new BlobTotals(1, 1000), restored.CertifiedTotals(EncodingType.RS2));
        Assert.Equal(blob.Storage.Size, restored.EncodedColumnBytes);
    }

    [Fact]
    public void Renewal_deletion_and_expiry_count_the_compact_size()
    {
        BlobObject renewed = Store(root: 1);
        BlobObject deleted = Store(root: 2);
        Store(root: 3);

        _ledger.Ok(_ledger.Developer, new ExtendBlob(renewed.Id, 2), new DeleteBlob(deleted.Id));
        _ledger.PassEpochs(3);

        Assert.Equal(renewed.Storage.Size, _ledger.Machine.State.Renewals.Space.Value.Bytes);
        Assert.Equal(renewed.Storage.Size, _ledger.Machine.EncodedColumnBytes);
        Assert.Equal(new BlobTotals(1, Size), _ledger.Machine.CertifiedTotals(Compact));
        _ledger.CheckReplay();
    }

    [Fact]
    public void Pools_and_event_blobs_refuse_the_compact_encoding()
    {
        PoolArgument pool = PoolArgument.Pool(_ledger.CreatePool(_ledger.Developer, 6 * Size, epochs: 2).Id);
        (_, BlobId blob, Bytes32 root, _, byte type, _) = Registration;
        AttestEventBlob attestation = new(_ledger.NodeId(0), blob, root, Size, type, EndingCheckpoint: 1, _ledger.Machine.Epoch);

        _ledger.Aborts(Reason.EInvalidEncodingType, _ledger.Developer, new RegisterPooledBlob(pool, blob, root, Size, type, true));
        _ledger.Aborts(Reason.EInvalidEncodingType, _ledger.NodeAccounts[0], attestation);
    }

    private BlobObject Register(ulong root) => _ledger.Register(_ledger.Developer, root, deletable: true, size: Size, type: Compact);

    private BlobObject Store(ulong root) => _ledger.Certify(_ledger.Developer, Register(root));
}
