using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Tests.Support;
using Walrus.Ledger.Transactions;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Fees;

/// <summary>
/// Fills blocks with the most expensive commands, and reports the processor time that a replica with real pairings needs to decode and
/// execute each block.
/// </summary>
[Suite(Suite.Scale)]
[Collection(nameof(BlockTimeTests))]
[CollectionDefinition(nameof(BlockTimeTests), DisableParallelization = true)]
public sealed class BlockTimeTests
{
    private static readonly TimeSpan Target = TimeSpan.FromMilliseconds(750);

    private readonly TestLedger _ledger = FeeBench.Closed();
    private LedgerMachine? _replica;

    [Fact]
    public void Measure_blocks_of_signature_checks_and_small_commands()
    {
        _ledger.SwitchOnOpenNetwork();
        ObjectId blob = _ledger.Register(FeeBench.Stranger, root: 1).Id;
        ReadOnlyMemory<byte> wrong = ProofOfPossession.Prove(Make.SecretKey(9), new Epoch(0), Make.Address(1)).Bytes;
        Certificate fake = _ledger.Certification(_ledger.Machine.FindBlobObject(blob)!).Certificate;
        BlobAttributes many = BlobAttributes.From(Enumerable.Range(0, 6000).Select(static i => KeyValuePair.Create($"{i}", string.Empty)));
        _ledger.Ok(FeeBench.Stranger, new ReplaceAttributes(blob, many));

        Fill("aborts", 1, _ => new BurnWal(0));
        Fill("certificates", 1, _ => new CertifyBlob(blob, new Certificate(wrong, fake.SignersBitmap, fake.Message)));
        Fill("proofs of possession", 1, _ => new RegisterNode(Make.Profile("new"), Make.Key(9), wrong, 0, new NodeVotes(1, 1, 1, 1)));
        Fill("prices", 64, _ => new UpdatePrices());
        Fill("subsidies", 64, _ => new ProcessSubsidies());
        Fill("stakes", 64, _ => new StakeWal(_ledger.NodeId(0), 1_000_000_000));
        Fill("attributes", 64, _ => new SetAttribute(blob, "5999", string.Empty));
    }

    [Fact]
    public void Measure_blocks_that_change_a_blob_with_100_000_copies()
    {
        List<ObjectId> copies = _ledger.StoreAll(Enumerable.Repeat(1UL, 100_000), epochs: 20);
        _ledger.SwitchOnOpenNetwork();

        Fill("extensions of copies", 1, i => new ExtendBlob(copies[i], 1));
        Fill("deletions of copies", 64, i => new DeleteBlob(copies[i]));
    }

    [Fact]
    public void Measure_blocks_that_change_a_blob_with_100_000_pooled_copies()
    {
        List<PoolArgument> pools = FillPools(count: 100_000, blobs: 1);

        Fill("extensions of pools with one blob", 1, i => new ExtendPool(pools[i], 1));
    }

    [Fact]
    public void Measure_blocks_that_extend_large_pools()
    {
        List<PoolArgument> pools = FillPools(count: 1, blobs: 30_000);

        Fill("extension of a pool of 30,000 blobs", 1, _ => new ExtendPool(pools[0], 1));
    }

    /// <summary>Creates pools that all contain the same certified blobs.</summary>
    private List<PoolArgument> FillPools(int count, int blobs)
    {
        List<PoolArgument> pools = [.. RunAll(Enumerable.Repeat(new CreatePool(100_000 * (ulong)blobs, 20), count))
            .Select(static id => PoolArgument.Pool(id))];
        var places = (from pool in pools from root in Enumerable.Range(0, blobs) select (Pool: pool, Root: (ulong)root)).ToList();
        RunAll(places.Select(static at => new RegisterPooledBlob(at.Pool, Make.Blob(at.Root, 1000), Make.Bytes(at.Root), 1000, 1, true)));
        RunAll(places.Select(at => _ledger.PooledCertification(
            _ledger.Machine.FindStoragePool(at.Pool.Target.Resolve(default))!.Blobs[Make.Blob(at.Root, 1000)], at.Pool)));
        _ledger.SwitchOnOpenNetwork();
        return pools;
    }

    private List<ObjectId> RunAll(IEnumerable<Command> commands) =>
        [.. _ledger.Produce(_ledger.SignAll(FeeBench.Stranger, null, commands.Chunk(TransactionLimits.MaxCommands)))
            .Outcomes.SelectMany(static outcome => outcome.Effects!.Created)];

    private void Fill(string what, int commandsEach, Func<int, Command> command)
    {
        CatchUp();
        IEnumerable<Command[]> all = Enumerable.Range(0, commandsEach == 1 ? 1000 : 6400).Select(command).Chunk(commandsEach);
        ProducedBlock produced = _ledger.Produce(_ledger.SignAll(FeeBench.Stranger, ulong.MaxValue, all));
        Assert.NotEmpty(produced.Block.Transactions);
        Assert.Contains(produced.Outcomes, static outcome => outcome.RefusalReason == Reason.EBlockFull);

        GC.Collect();
        TimeSpan before = Environment.CpuUsage.TotalTime;
        CatchUp();
        Timing.Report($"a block of {BlockBudget.PaidUnits} units of {what}", Environment.CpuUsage.TotalTime - before, Target);
    }

    private void CatchUp()
    {
        _replica ??= new LedgerMachine(
            _ledger.Machine.Genesis, new CertificateVerifier(new FakeOrReal()), new LedgerOptions { Possession = new FakeOrReal() });
        foreach (Block block in _ledger.Blocks)
            _replica.Apply(BcsFormat.FromBytes<Block>(BcsFormat.ToBytes(block)));
        _ledger.Blocks.Clear();
    }

    /// <summary>Accepts the tests' fake signatures, and computes a real pairing for any other signature.</summary>
    private sealed class FakeOrReal : IAggregateVerifier, IPossessionVerifier
    {
        public bool IsSignedBy(
            CertifyingCommittee committee, ImmutableArray<ushort> signers, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
            new FakeBls().IsSignedBy(committee, signers, message, signature)
            || new BlsAggregateVerifier().IsSignedBy(committee, signers, message, signature);

        public bool IsProven(ProofOfPossession claim, Epoch epoch, ReadOnlySpan<byte> proof) =>
            new FakeBls().IsProven(claim, epoch, proof) || new BlsPossessionVerifier().IsProven(claim, epoch, proof);
    }
}
