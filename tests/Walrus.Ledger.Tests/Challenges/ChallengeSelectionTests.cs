using System.Numerics;
using CsCheck;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Epochs;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Challenges;

public sealed class ChallengeSelectionTests
{
    private static readonly Gen<Bytes32> _ids = Gen.Byte.Array[32].Select(static bytes => new Bytes32(bytes));

    [Fact]
    public void A_selection_contains_exactly_the_blobs_inside_its_windows() =>
        Gen.Select(_ids, Gen.Int[0, 60], Gen.Int[1, 12]).ForAll((seed, count, windows) =>
        {
            BlobId[] eligible = [.. Enumerable.Range(0, count).Select(static k => Make.Blob((ulong)k + 1, 1)).Order()];
            ChallengeSelection selection = new(new ChallengeSeed(seed), new Epoch(3), new ChallengeLane(1), windows);
            Assert.Equal(eligible.Where(blob => IsChallenged(blob, selection, eligible.Length)), selection.Of(eligible));
        });

    [Fact]
    public void A_window_contains_exactly_the_ids_within_its_length() =>
        Gen.Select(_ids, _ids, Gen.ULong[1, 1_000_000]).ForAll((start, id, eligible) =>
        {
            BigInteger length = ChallengeWindow.LengthFor(eligible);
            Assert.Equal(Distance(id, start) < length, ChallengeWindow.From(start, length).Contains(id));
            Assert.Equal(length - 1, Distance(ChallengeWindow.From(start, length).Last, start));
        });

    [Theory]
    [InlineData(0, 16)]
    [InlineData(1600, 16)]
    [InlineData(1601, 17)]
    [InlineData(102_400, 1024)]
    [InlineData(ulong.MaxValue, 1024)]
    public void Small_networks_use_fewer_windows(ulong eligible, int windows) =>
        Assert.Equal(windows, ChallengeWindow.CountFor(eligible, most: 1024));

    [Fact]
    public void Blobs_that_are_not_in_ascending_order_are_rejected()
    {
        ChallengeSelection selection = new(new ChallengeSeed(default), new Epoch(1), new ChallengeLane(0), 1);
        BlobId blob = Make.Blob(1, 1);
        Assert.Throws<ArgumentException>(() => selection.Of([blob, blob]));
    }

    [Fact]
    public void A_seed_depends_on_the_chain_and_on_every_nonce()
    {
        byte[] first = new byte[96], second = new byte[96];
        second[95] = 1;
        ChallengeSeed seed = ChallengeSeed.OfRound(Make.Bytes(1), [first, second]);
        Assert.Equal(Blake2b256.Hash([.. "wal-pos/2/seed"u8, .. Make.Bytes(1).ToArray(), .. first, .. second]), seed.Bytes);
        Assert.NotEqual(seed, ChallengeSeed.OfRound(Make.Bytes(1), [second, first]));
        Assert.NotEqual(seed, ChallengeSeed.OfRound(Make.Bytes(2), [first, second]));
    }

#pragma warning disable CS0618 // These obsolete members are still public, so programs may use them.
    [Fact]
    public void Obsolete_members_keep_their_behavior()
    {
        Assert.Equal(new ChallengeLane(0), ChallengeLane.Of(new ShardIndex(999), 1));
        Assert.Equal(new ChallengeLane(2), ChallengeLane.Of(new ShardIndex(12), 10));
        Bytes32[] parts = [Make.Bytes(1), Make.Bytes(2), Make.Bytes(3)];
        ChallengeSeed seed = ChallengeSeed.Of(parts[0], parts[1..]);
        Assert.Equal(Blake2b256.Hash(parts.SelectMany(static part => part.ToArray()).ToArray()), seed.Bytes);
        Assert.Equal(Blake2b256.Hash(seed.Bytes.ToArray()), seed.ComputeHash());
    }
#pragma warning restore CS0618

    [Fact]
    public void A_member_cannot_prove_more_shards_than_it_holds()
    {
        ProvenShare boaster = new(new RewardShare(Make.Id(1), 10, 0), 11);
        Assert.Throws<ArgumentOutOfRangeException>(() => ChallengeForfeiture.Of(1000, 1000, [boaster]));
        Assert.True(ChallengeStrength.IsFailing(4, 9));
        Assert.False(ChallengeStrength.IsFailing(5, 10));
    }

    private static bool IsChallenged(BlobId blob, ChallengeSelection selection, int eligible) =>
        Enumerable.Range(0, selection.Windows).Any(i =>
            Distance(blob.Bytes, selection.Seed.WindowStart(selection.Epoch, selection.Lane, (uint)i))
            < ChallengeWindow.LengthFor((ulong)eligible));

    private static BigInteger Distance(Bytes32 id, Bytes32 start)
    {
        BigInteger ring = BigInteger.One << 256;
        return (Number(id) - Number(start) + ring) % ring;
    }

    private static BigInteger Number(Bytes32 bytes) => new(bytes.ToArray(), isUnsigned: true, isBigEndian: true);
}
