using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Staking;
using Walrus.Ledger.State;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests;

/// <summary>Tests the invariant checker by deliberately violating each invariant.</summary>
public sealed class LedgerInvariantsTests
{
    private readonly TestLedger _ledger = new();
    private readonly BlobObject _blob;

    public LedgerInvariantsTests()
    {
        _blob = _ledger.Certify(_ledger.Developer, _ledger.Register(_ledger.Developer, 1, epochs: 3));
        Assert.Empty(LedgerInvariants.Check(_ledger.Machine));
    }

    [Fact]
    public void Detects_extra_WAL_in_an_account() => Finds("T1", state => Pay(state, _ledger.Developer, 1));

    [Fact]
    public void Detects_missing_WAL_in_an_account() => Finds("T1", state => Pay(state, _ledger.Treasury, -1));

    [Fact]
    public void Detects_extra_WAL_in_a_bucket() =>
        Finds("T1", state => ChangeSystem(state, system => system with { Ring = system.Ring.AddNow(5) }));

    [Fact]
    public void Detects_a_burn_without_a_matching_debit() =>
        Finds("T1", state => ChangeSystem(state, system => system with { Burned = system.Burned + 1 }));

    [Fact]
    public void Detects_extra_WAL_in_a_stake() => Finds("T1", state =>
    {
        StakedWal stake = state.Objects.Sorted().Select(entry => entry.Value).OfType<StakedWal>().First();
        state.Objects.Set(stake.Id, stake with { Principal = stake.Principal + 1 });
    });

    [Fact]
    public void Detects_extra_WAL_in_a_staking_pool() => Finds("T1", state =>
    {
        (ObjectId node, StakingPool pool) = state.Pools.Sorted()[0];
        state.Pools.Set(node, pool with { RewardsPool = pool.RewardsPool + 1 });
    });

    [Fact]
    public void Detects_a_ring_that_is_too_short() => Finds("S1: the ring has", state =>
        ChangeSystem(state, system => system with { Ring = FutureAccounting.Create(state.Now, state.Rules.MaxEpochsAhead - 1) }));

    [Fact]
    public void Detects_a_ring_with_the_wrong_epochs() =>
        Finds("S1: entry 0", state => ChangeSystem(state, system => system with { Ring = system.Ring.Pop().Ahead }));

    [Fact]
    public void Detects_sales_beyond_the_capacity() =>
        Finds("S3", state => ChangeSystem(state, system => system with { TotalCapacity = system.UsedCapacity - 1 }));

    [Fact]
    public void Detects_a_blob_that_is_larger_than_its_reservation() => Finds("S6", state =>
        state.Objects.Set(_blob.Id, _blob with { Storage = _blob.Storage with { Size = 1 } }));

    [Fact]
    public void Detects_a_blob_certified_before_it_was_registered() => Finds("S6", state =>
        state.Objects.Set(_blob.Id, _blob with { CertifiedEpoch = new Epoch(0) }));

    [Fact]
    public void Detects_a_blob_certified_after_it_expired() =>
        Finds("S6", state => state.Objects.Set(_blob.Id, _blob with { CertifiedEpoch = _blob.End }));

    [Fact]
    public void Detects_a_blob_entry_with_an_expired_object() => Finds("5.6", state =>
        state.Epochs.Value = state.Epochs.Value with { Current = new Committee(_blob.End, state.Epochs.Value.Current.Members) });

    [Fact]
    public void Detects_a_blob_entry_with_a_wrong_count() => Finds("5.6", state =>
    {
        // The tally counts two objects although only one exists.
        BlobInfo info = state.Blobs.Find(_blob.BlobId)!;
        state.Blobs.Set(info.BlobId, WithTally(info));
    });

    [Fact]
    public void Detects_a_shard_without_an_owner() => Finds("C1", state => ChangeCommittee(state, static members =>
        [members[0] with { Shards = members[0].Shards.RemoveAt(0) }, .. members[1..]]));

    [Fact]
    public void Detects_a_shard_with_two_owners() => Finds("C1", state => ChangeCommittee(state, static members =>
        [members[0] with { Shards = members[0].Shards.Add(members[1].Shards[0]) }, .. members[1..]]));

    [Fact]
    public void Detects_a_member_without_shards() => Finds("without shards", state => ChangeCommittee(state, static members =>
        [members[0] with { Shards = [] }, members[1] with { Shards = members[1].Shards.AddRange(members[0].Shards) }, .. members[2..]]));

    [Fact]
    public void Detects_a_next_committee_for_the_wrong_epoch() => Finds("C5", state => state.Epochs.Value = state.Epochs.Value with
    {
        Next = new Committee(state.Now.Plus(2), state.Epochs.Value.Current.Members),
    });

    private void Finds(string expected, Action<LedgerState> fault)
    {
        LedgerState layer = _ledger.Machine.State.Fork();
        fault(layer);
        Assert.Contains(LedgerInvariants.Check(layer), finding => finding.Contains(expected, StringComparison.Ordinal));
        Assert.Empty(LedgerInvariants.Check(_ledger.Machine));
    }

    private static void Pay(LedgerState state, Ed25519Account account, long amount)
    {
        Account before = state.Accounts.Find(account.Address)!;
        state.Accounts.Set(account.Address, before with { Balance = (ulong)((long)before.Balance + amount) });
    }

    private static void ChangeSystem(LedgerState state, Func<SystemState, SystemState> change) =>
        state.System.Value = change(state.System.Value);

    private static void ChangeCommittee(LedgerState state, Func<CommitteeMember[], CommitteeMember[]> change)
    {
        Committee current = state.Epochs.Value.Current;
        state.Epochs.Value = state.Epochs.Value with { Current = new Committee(current.Epoch, change([.. current.Members])) };
    }

    private static BlobInfo WithTally(BlobInfo info)
    {
        Core.Bcs.BcsWriter writer = new();
        info.Write(writer);
        byte[] bytes = writer.ToArray();
        // The offset of the permanent object count. It follows the id, the flags, the optional epoch and position, and an option tag.
        int count = 32 + 1 + 1 + 4 + 1 + 8 + 1;
        Assert.Equal(1, bytes[count]);
        bytes[count] = 2;
        Core.Bcs.BcsReader reader = new(bytes);
        return BlobInfo.Read(ref reader);
    }
}
