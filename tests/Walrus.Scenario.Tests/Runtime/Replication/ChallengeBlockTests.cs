using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Consensus.Blocks;
using Walrus.Runtime.Consensus.Wire;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;
using Walrus.Support.Ledgers;

namespace Walrus.Scenario.Tests.Runtime.Replication;

/// <summary>Verifies that an idle ledger still produces the blocks that tell nodes the state of a storage challenge.</summary>
public sealed class ChallengeBlockTests : IAsyncLifetime
{
    private const int Nodes = 4;

    private static readonly KeyRing Keys = new(folder: null, seed: 21);

    private readonly MemoryLedgerJournal _journal = new();
    private readonly LedgerFounding _founding = new(SmallNetwork.Found(Keys), new BlsAggregateVerifier());
    private readonly NetworkClock _clock = new(TimeProvider.System);
    private readonly LedgerReplica _replica;
    private LedgerSequencer _sequencer = null!;

    public ChallengeBlockTests() => _replica = new LedgerReplica(_journal, _founding, _clock);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await _replica.StartAsync(Cancel);
        _sequencer = await LedgerSequencer.StartAsync(
            _founding, _replica, _clock, new LedgerSequencerOptions(), NullLogger.Instance, Cancel);
    }

    public async ValueTask DisposeAsync()
    {
        await _sequencer.DisposeAsync();
        await _replica.StopAsync(Cancel);
        _replica.Dispose();
        await _journal.DisposeAsync();
    }

    [Fact]
    public async Task Idle_ledger_produces_blocks_when_reads_pause_and_during_the_round()
    {
        ulong pause = await ReachRoundAsync();
        Assert.True(_clock.GetUnixMilliseconds() < pause + 20_000);
    }

    [Fact]
    public async Task Block_that_omits_a_members_challenge_step_is_unfair_unless_the_step_is_forged()
    {
        await ReachRoundAsync();
        await _sequencer.DisposeAsync();
        SignedTransaction shownHere = Reveal(node: 1, signer: 1, new Epoch(1)), shownThere = Reveal(node: 1, signer: 1, new Epoch(2));

        Assert.False(IsFair(held: shownHere, proposed: []));
        Assert.True(IsFair(held: shownHere, proposed: [shownThere]));
        Assert.True(IsFair(held: Reveal(node: 1, signer: 2, new Epoch(1)), proposed: []));
    }

    private SignedTransaction Reveal(int node, int signer, Epoch expiry)
    {
        NetworkId network = NetworkId.Of(_founding.Genesis);
        SignedMessage nonce =
            SignedMessage.Sign(Keys.Protocol(NetworkFounder.NodeName(signer)), new Epoch(1), new ChallengeNonceMessage(network.Bytes, 0));
        using Ed25519Account account = Keys.Account(NetworkFounder.NodeName(node));
        RevealNonce reveal = new(Genesis.NodeId(network, node), new Epoch(1), Round: 0, nonce.Signature);
        return new TransactionBuilder().Add(reveal).Sign(network, account, nonce: 1, expiry);
    }

    /// <summary>Returns whether a node that has held a step for one second considers a round 0 block fair.</summary>
    private bool IsFair(SignedTransaction held, SignedTransaction[] proposed)
    {
        FakeTimeProvider time = new();
        TransactionPool pool = new(_replica, new NetworkClock(time), new LedgerSequencerOptions());
        Assert.True(pool.AddForwarded(held));
        time.Advance(TimeSpan.FromSeconds(1));

        Block block = _replica.Execute(machine => machine.Prepare(proposed, machine.Head.Header.TimestampMs)).Produced.Block;
        ProposerRotation rotation = ProposerRotation.Start(new ValidatorSet(1, [new Member(default, 1)]), 0);
        HeightContext context = new(block.Header.Height, rotation, PreviousTimestampMs: 0, ClockOffsetMs: 0, SkewMs: 0);
        HeightBlocks height = new(context, keys: null!, duringChallenge: true, _replica, pool, time);
        Envelope envelope = new(block.Header.ComputeHash().ToDigest(), default, round: 0);
        Candidate candidate = new(envelope, (long)block.Header.TimestampMs, BcsFormat.ToBytes(block));
        Assert.True(height.IsValid(candidate));
        return height.IsFair(candidate);
    }

    /// <summary>Advances to a running round, and returns the time when its read pause began.</summary>
    private async Task<ulong> ReachRoundAsync()
    {
        await StoreAsync();
        for (int node = 0; node < Nodes; node++)
            await SubmitAsync(
                NetworkFounder.NodeName(node), new EpochSyncDone(Genesis.NodeId(NetworkId.Of(_founding.Genesis), node), new Epoch(1)));
        await _sequencer.AdvanceClockAsync(TimeSpan.FromMilliseconds(_founding.Genesis.EpochDurationMs / 2.0));
        await SubmitAsync(NetworkFounder.DevelopmentAccount, new VotingEnd());
        ulong pause = _replica.Read(static machine => machine.ChallengeSchedule!.PauseMs(0));
        await _sequencer.AdvanceClockAsync(TimeSpan.FromMilliseconds(pause - _clock.GetUnixMilliseconds() - 200));
        ulong before = _replica.Read(static machine => machine.Head.Height);
        await WaitAsync(() => _replica.Read(machine => machine.RunningRound is not null && machine.Head.Height >= before + 2));
        return pause;
    }

    private async Task WaitAsync(Func<bool> condition)
    {
        for (Task moved = _replica.NextMove(); !condition(); moved = _replica.NextMove())
            await moved.WaitAsync(TimeSpan.FromSeconds(25), Cancel);
    }

    /// <summary>Certifies a blob, because a challenge needs at least one blob to sample.</summary>
    private async Task StoreAsync()
    {
        Bytes32 root = new(Enumerable.Repeat((byte)1, Bytes32.Length).ToArray());
        BlobId blob = BlobIdDerivation.Derive(EncodingType.RS2, 1000, root);
        ulong encoded = (ulong)new RedStuffParameters(_founding.Genesis.Shards).EncodedLength(1000);
        await SubmitAsync(
            NetworkFounder.DevelopmentAccount, new ReserveSpace(encoded, 10),
            new RegisterBlob(ObjectArgument.Created(0), blob, root, 1000, 1, false));
        using Ed25519Account owner = Keys.Account(NetworkFounder.DevelopmentAccount);
        (ObjectId item, Committee committee) = _replica.Read(machine =>
            (machine.OwnedObjects(owner.Address).Single(id => machine.FindBlobObject(id) is not null), machine.CurrentCommittee));
        ProtocolMessage message = new(new Epoch(1), new StorageConfirmation(blob, BlobPersistence.Permanent));
        ConfirmationAggregator confirmations = new(committee.Certifying, message);
        for (int node = 0; node < Nodes; node++)
        {
            Walrus.Core.Signatures.BlsSecretKey key = Keys.Protocol(NetworkFounder.NodeName(node));
            ushort member = (ushort)committee.Members.ToList().FindIndex(candidate => candidate.Key.Equals(key.PublicKey));
            confirmations.Add(member, SignedMessage.Sign(key, message.Epoch, message.Body));
        }

        await SubmitAsync(NetworkFounder.DevelopmentAccount, new CertifyBlob(item, confirmations.TryCertify()!.ForLedger(Nodes)));
    }

    private async Task SubmitAsync(string name, params IEnumerable<Command> commands)
    {
        using Ed25519Account account = Keys.Account(name);
        ulong nonce = _replica.Read(machine => machine.FindAccount(account.Address)!.Nonce);
        Transaction transaction = new(NetworkId.Of(_founding.Genesis), account.Address, nonce, new Epoch(1), commands);
        Assert.Null((await _sequencer.SubmitAsync(account.Sign(transaction).ToBytes())).Refusal);
    }
}
