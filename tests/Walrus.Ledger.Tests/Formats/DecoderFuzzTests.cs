using CsCheck;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Ledger.Availability;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Proofs;
using Walrus.Ledger.Reads;
using Walrus.Ledger.Transactions;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Formats;

/// <summary>Checks that untrusted bytes either decode to a value that serializes to the same bytes, or cause a protocol error.</summary>
[Scenario]
public sealed class DecoderFuzzTests
{
    private static readonly byte[] SignedBytes = Make.Account(3).Sign(
        new Transaction(new NetworkId(Make.Bytes(1)), Make.Account(3).Address, 4, new(7), Samples.Commands)).ToBytes();

    [Fact]
    public void Corrupt_commands_round_trip_or_are_rejected() => Check<Command>([.. Samples.Commands.Select(BcsFormat.ToBytes)]);

    [Fact]
    public void Corrupt_events_round_trip_or_are_rejected() => Check<EventBody>([.. Samples.Events.Select(BcsFormat.ToBytes)]);

    [Fact]
    public void Corrupt_transactions_round_trip_or_are_rejected() => Check<SignedTransaction>([SignedBytes]);

    [Fact]
    public void Corrupt_headers_round_trip_or_are_rejected() => Check<BlockHeader>([Example("BlockHeader")]);

    [Fact]
    public void A_corrupt_genesis_round_trips_or_is_rejected() => Check<Genesis>([Example("Genesis")]);

    [Fact]
    public void Corrupt_effects_round_trip_or_are_rejected() => Check<TransactionEffects>([Example("TransactionEffects")]);

    [Fact]
    public void Corrupt_Merkle_paths_round_trip_or_are_rejected() => Check<SparseMerklePath>([Example("SparseMerklePath")]);

    [Fact]
    public void Corrupt_availability_values_round_trip_or_are_rejected() => Check<AvailabilityValue>([Example("AvailabilityValue")]);

    [Fact]
    public void Corrupt_vouchers_round_trip_or_are_rejected() => Check<SignedVoucher>([Example("SignedVoucher")]);

    [Fact]
    public void Corrupt_checkpoints_round_trip_or_are_rejected() => Check<Checkpoint>([BcsFormat.ToBytes(Samples.Checkpoint)]);

    [Fact]
    public void Corrupt_rosters_round_trip_or_are_rejected() => Check<CommitteeRoster>([BcsFormat.ToBytes(Samples.Roster)]);

    [Fact]
    public void Corrupt_handovers_round_trip_or_are_rejected() =>
        Check<CommitteeHandover>([BcsFormat.ToBytes(new CommitteeHandover(Samples.Checkpoint, Samples.Roster))]);

    [Fact]
    public void Corrupt_proofs_round_trip_or_are_rejected() => Check<AvailabilityProof>(
        [BcsFormat.ToBytes(
            new AvailabilityProof(Samples.Checkpoint, Samples.Evidence, [new CommitteeHandover(Samples.Checkpoint, Samples.Roster)]))]);

    [Fact]
    public void Corrupt_journal_entries_round_trip_or_are_rejected() => Check<JournalEntry>(
        [
            [0, .. Example("Genesis")],
            [1, .. Example("BlockHeader"), 1, (byte)(SignedBytes.Length & 0x7f | 0x80), (byte)(SignedBytes.Length >> 7), .. SignedBytes],
            [2, 1, 2, 3, 0, 0, 0, 0, 0],
        ]);

    [Fact]
    public void A_very_large_clock_offset_round_trips_exactly()
    {
        // Converting this many milliseconds to a floating-point number and back would lose one millisecond.
        byte[] entry = [2, .. BitConverter.GetBytes(61_485_989_860_020L)];

        Assert.Equal(entry, BcsFormat.ToBytes(BcsFormat.FromBytes<JournalEntry>(entry)));
    }

    [Fact]
    public void Corrupt_blocks_round_trip_or_are_rejected()
    {
        BcsWriter writer = new();
        writer.Fixed(Example("BlockHeader"));
        writer.Vector<byte[]>([SignedBytes, SignedBytes], static (w, bytes) => w.Bytes(bytes));
        Check<Block>([writer.ToArray()]);
    }

    private static byte[] Example(string type) => FormatDocument.Bytes(FormatDocument.Rows("Types").Single(row => row[0] == type)[2]);

    private static void Check<T>(byte[][] samples) where T : IBcs<T>
    {
        Gen<byte[]> random = Gen.Byte.Array[0, 200];
        Gen<byte[]> damaged =
            Gen.Select(Gen.Int[0, samples.Length - 1].Select(i => samples[i]), Gen.Int[0, int.MaxValue], Gen.Byte, Gen.Int[0, 3], Damage);
        Gen.OneOf(random, damaged).ForAll(bytes =>
        {
            try
            {
                Assert.Equal(bytes, BcsFormat.ToBytes(BcsFormat.FromBytes<T>(bytes)));
            }
            catch (ProtocolException)
            {
                // Rejecting corrupt bytes is a valid outcome.
            }
        }, iter: 2000);
    }

    private static byte[] Damage(byte[] sample, int position, byte value, int kind)
    {
        int at = position % Math.Max(sample.Length, 1);
        return kind switch
        {
            0 => sample[..at],
            1 => [.. sample, value],
            2 => [.. sample[..at], value, .. sample[at..]],
            _ => [.. sample[..at], value, .. sample[Math.Min(at + 1, sample.Length)..]],
        };
    }
}
