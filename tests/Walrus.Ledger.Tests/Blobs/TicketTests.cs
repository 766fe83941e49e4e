using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Tests.Support;
using Walrus.Ledger.Transactions;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Blobs;

/// <summary>Tests certificates that name a transaction's ticket instead of a blob object.</summary>
public sealed class TicketTests
{
    private const ulong Size = 1000;

    private static readonly BlobId Blob = Make.Blob(1, Size, EncodingType.Balanced);

    private readonly TestLedger _ledger = new(Make.Genesis().WithNewRules());

    [Fact]
    public void The_ticket_is_the_tagged_hash_of_the_network_the_sender_and_the_nonce()
    {
        NetworkId network = _ledger.Machine.Network;
        byte[] preimage =
            [.. "walrus-cloud/ticket/1"u8, .. network.Bytes.ToArray(), .. Make.Address(5).Bytes.ToArray(), 2, 1, 0, 0, 0, 0, 0, 0];

        Assert.Equal(Core.Hashing.Blake2b256.Hash(preimage), ObjectIds.Ticket(network, Make.Address(5), nonce: 258).Bytes);
    }

    [Fact]
    public void One_transaction_registers_and_certifies_a_blob()
    {
        _ledger.Ok(_ledger.Developer, Store(_ledger, NextTicket(_ledger, _ledger.Developer)));

        Assert.True(_ledger.Machine.IsCertified(Blob));
        _ledger.CheckReplay();
    }

    [Fact]
    public void The_certificate_does_not_serve_a_later_transaction_or_another_sender()
    {
        Command[] store = Store(_ledger, NextTicket(_ledger, _ledger.Developer));
        _ledger.Aborts(Reason.EInvalidBlobObject, _ledger.Treasury, store);
        _ledger.Ok(_ledger.Developer, new DeleteBlob(_ledger.Ok(_ledger.Developer, store).Created[^1]));

        _ledger.Aborts(Reason.EInvalidBlobObject, _ledger.Developer, store);

        Assert.False(_ledger.Machine.IsCertified(Blob));
    }

    [Fact]
    public void The_certificate_serves_only_one_command()
    {
        ObjectId ticket = NextTicket(_ledger, _ledger.Developer);

        TransactionEffects effects = _ledger.Run(_ledger.Developer, [.. Store(_ledger, ticket), .. Store(_ledger, ticket, created: 2)]);

        Assert.Equal(TransactionStatus.Abort(Reason.EInvalidBlobObject, 5), effects.Status);
    }

    [Fact]
    public void Tickets_are_refused_until_members_of_release_2_0_activate_the_feature()
    {
        TestLedger old = new(Make.Genesis(nodes: 1).With(Feature.BalancedBlobs));
        GovernedChange activation = new GovernedChange.Activate(Feature.OneBlockStores);
        old.Ok(old.NodeAccounts[0], old.Statement(old.NodeId(0), "1.6"));
        old.Aborts(Reason.EInvalidBlobObject, old.Developer, Store(old, NextTicket(old, old.Developer)));
        old.Aborts(Reason.EUnknownFeature, old.NodeAccounts[0], new ProposeChange(old.NodeId(0), activation, default));

        old.Ok(old.NodeAccounts[0], old.Statement(old.NodeId(0), "2.0"));
        old.Adopt(activation);

        old.Ok(old.Developer, Store(old, NextTicket(old, old.Developer)));
        old.CheckReplay();
    }

    private static ObjectId NextTicket(TestLedger ledger, Ed25519Account sender) =>
        ObjectIds.Ticket(ledger.Machine.Network, sender.Address, ledger.Machine.FindAccount(sender.Address)!.Nonce);

    /// <param name="created">The number of objects that earlier commands of the transaction create.</param>
    private static Command[] Store(TestLedger ledger, ObjectId ticket, ushort created = 0) =>
    [
        new ReserveSpace(1 << 20, 1),
        new RegisterBlob(ObjectArgument.Created(created), Blob, Make.Bytes(1), Size, (byte)EncodingType.Balanced, Deletable: true),
        new CertifyBlob(
            ObjectArgument.Created((ushort)(created + 1)),
            Make.Certificate(ledger.Machine.CurrentCommittee, Make.Confirmation(ledger.Machine.Epoch.Value, Blob, ticket))),
    ];
}
