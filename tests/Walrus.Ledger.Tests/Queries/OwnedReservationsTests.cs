using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Queries;

/// <summary>Tests the index that finds an account's unused reservations without scanning its other objects.</summary>
public sealed class OwnedReservationsTests
{
    private readonly TestLedger _ledger = new();

    [Fact]
    public void A_reservation_is_unlisted_while_a_blob_uses_it_and_listed_again_after_deletion()
    {
        BlobObject blob = _ledger.Register(_ledger.Developer, root: 1, deletable: true);
        Assert.Empty(Of(_ledger.Developer));
        ObjectId space = Assert.Single(_ledger.Ok(_ledger.Developer, new DeleteBlob(blob.Id)).Created);
        StorageReservation back = Assert.Single(Of(_ledger.Developer));
        Assert.Equal((space, blob.Storage.Size, blob.End), (back.Id, back.Size, back.End));
    }

    [Fact]
    public void The_reservation_list_is_updated_after_transfers_splits_and_destruction()
    {
        ObjectId first = _ledger.Ok(_ledger.Developer, new ReserveSpace(100, 3)).Created.Single();
        ObjectId second = _ledger.Ok(_ledger.Developer, new ReserveSpace(200, 3)).Created.Single();
        Assert.Equal(new[] { first, second }.Order(), Of(_ledger.Developer).Select(space => space.Id));
        _ledger.Ok(_ledger.Developer, new TransferObject(first, _ledger.Treasury.Address));
        Assert.Equal(first, Assert.Single(Of(_ledger.Treasury)).Id);
        _ledger.Ok(_ledger.Developer, new SplitBySize(second, 150));
        Assert.Equal(new ulong[] { 50, 150 }, Of(_ledger.Developer).Select(space => space.Size).Order());
        foreach (StorageReservation space in Of(_ledger.Developer))
            _ledger.Ok(_ledger.Developer, new DestroyReservation(space.Id));
        Assert.Empty(Of(_ledger.Developer));
    }

    private StorageReservation[] Of(Ed25519Account account) => [.. _ledger.Machine.OwnedReservations(account.Address)];
}
