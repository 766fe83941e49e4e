using System.Collections.Immutable;
using Walrus.Client.Auditing;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Challenges;

/// <summary>Assembles the transcript of the current epoch's storage challenge from the ledger and the nodes.</summary>
internal sealed class TranscriptGatherer(
    LedgerReplica replica, LedgerHistory history, LedgerArchive archive, CommitteeDirectory committees,
    StorageNodeClients clients, DisputeEvidence evidence)
{
    private const int EventPage = 1000;

    /// <summary>
    /// Returns the transcript. Returns null if no round has been opened, or if the epoch has ended and the nodes no longer serve its
    /// answers.
    /// </summary>
    /// <exception cref="EventsNotKeptException">This process does not have the epoch's events.</exception>
    public async Task<ChallengeTranscript?> GatherAsync(CancellationToken cancellation)
    {
        (Epoch epoch, EpochChallenge challenge, ImmutableArray<OpenedQuestion> opened) =
            replica.Read(static machine => (machine.Epoch, machine.Challenge, OpenedQuestions(machine)));
        CommitteeSnapshot committee = committees.Current;
        if (challenge.SelectionPosition is not { } from || opened.IsEmpty || committee.Epoch != epoch)
            return null;
        List<LedgerEvent> events = await ReadEventsAsync(from, cancellation);
        List<TranscriptCommand> commands = await ReadCommandsAsync(events, cancellation);
        ImmutableArray<TranscriptRound>.Builder rounds = ImmutableArray.CreateBuilder<TranscriptRound>();
        foreach (OpenedQuestion question in opened)
            rounds.Add(await GatherAsync(question, challenge, committee, commands, cancellation));
        return replica.Read(machine => machine.Epoch != epoch ? null : new ChallengeTranscript(
            machine.Network.Bytes, machine.ChallengeChainEnd, committee.Epoch.Value,
            [.. committee.Members.Select(static member => new TranscriptMember(member.NodeId, member.PublicKey, member.Shards))],
            [.. commands], [.. events.Select(static entry => Describe(entry.Body)).OfType<TranscriptEvent>()], rounds.ToImmutable()));
    }

    /// <summary>Converts a challenge event to its transcript form. Returns null for other events.</summary>
    public static TranscriptEvent? Describe(EventBody body) => body switch
    {
        ChallengeOpened opened => new TranscriptOpening(opened.Round, opened.Seed.Bytes, opened.Eligible, opened.Windows),
        ChallengeSettled settled => new TranscriptSettlement(
            settled.Applied,
            [.. settled.Members.SelectMany(static member => member.Unproven).Select(static unproven => unproven.Shard).Order()]),
        _ => null,
    };

    /// <summary>Returns the question of each round that has been opened in the current epoch.</summary>
    private static ImmutableArray<OpenedQuestion> OpenedQuestions(LedgerMachine machine) =>
    [
        .. from round in machine.Challenge.Rounds
           let sample = machine.SampleOf(round.Number)
           where sample is not null
           select new OpenedQuestion(
               round.Number, round.Opening!.Seed, WithSizes(machine, sample.Full), WithSizes(machine, sample.Compact)),
    ];

    private static ImmutableArray<TranscriptBlob> WithSizes(LedgerMachine machine, ImmutableArray<BlobId> blobs) =>
        [.. blobs.Select(blob => new TranscriptBlob(blob, machine.LengthOf(blob)))];

    private async Task<List<LedgerEvent>> ReadEventsAsync(ulong from, CancellationToken cancellationToken)
    {
        List<LedgerEvent> found = [];
        while (await history.ReadAsync(from, EventPage, cancellationToken) is { Count: > 0 } page)
        {
            found.AddRange(page.Where(
                static entry => entry.Body is ChallengeNonceRevealed or ChallengeOpened or ChallengeAnswersCommitted or ChallengeDisputed));
            from = page[^1].Position + 1;
        }

        return found;
    }

    private async Task<List<TranscriptCommand>> ReadCommandsAsync(IEnumerable<LedgerEvent> events, CancellationToken cancellationToken)
    {
        List<TranscriptCommand> commands = [];
        foreach (IGrouping<ulong, LedgerEvent> ofBlock in events.GroupBy(static entry => entry.Height))
        {
            Block block = await archive.FindAsync(ofBlock.Key, cancellationToken)
                ?? throw new IOException($"The journal has no block {ofBlock.Key}.");
            IEnumerable<uint> transactions = ofBlock.Select(static entry => entry.TransactionIndex).Distinct();
            commands.AddRange(transactions
                .SelectMany(index => block.Transactions[(int)index].Transaction.Commands).Select(Describe).OfType<TranscriptCommand>());
        }

        return commands;
    }

    private static TranscriptCommand? Describe(Command command) => command switch
    {
        RevealNonce reveal => new RevealedNonce(reveal.Node, reveal.Round, reveal.Signature),
        OpenChallenge open => new OpenedRound(open.Round, open.Preimage),
        CommitAnswers commit => new CommittedAnswers(
            commit.Node, commit.Round, [.. commit.Commitments.Select(static item => new TranscriptCommitment(item.Shard, item.Hash))]),
        DisputeAnswers dispute => new DisputedAnswers(dispute.Node, dispute.Shards),
        _ => null,
    };

    private async Task<TranscriptRound> GatherAsync(
        OpenedQuestion opened, EpochChallenge challenge, CommitteeSnapshot committee,
        List<TranscriptCommand> commands, CancellationToken cancellationToken)
    {
        Dictionary<ShardIndex, ShardAnswers> answers = [];
        IEnumerable<CommitteeMember> answeredThisRound =
            committee.Members.Where(member => challenge.Answered.TryGetValue(member.NodeId, out byte round) && round == opened.Round);
        foreach (CommitteeMember member in answeredThisRound)
        {
            foreach (ShardIndex shard in member.Shards.Where(challenge.Commitments.ContainsKey))
            {
                if (await FindAnswersAsync(committee.Epoch, member, shard, challenge.Commitments[shard], cancellationToken) is { } shown)
                    answers.Add(shard, shown);
            }
        }

        ChallengeQuestion question = new(
            committee.Parameters, opened.Seed.Bytes, opened.Blobs.Select(blob => (blob.Id, committee.Parameters.SymbolSize(blob.Size))));
        List<TranscriptDispute> disputes = [];
        foreach (DisputedAnswers disputed in commands.OfType<DisputedAnswers>())
        {
            foreach (ShardIndex shard in disputed.Shards.Where(answers.ContainsKey))
            {
                if (await evidence.GatherAsync(question, answers, disputed.Node, answers[shard], cancellationToken) is { } found)
                    disputes.Add(found);
            }
        }

        ShardAnswers[] ordered = [.. answers.Values.OrderBy(static shown => shown.Shard)];
        IEnumerable<TranscriptAnswers> pairwise = ordered
            .Where(static shown => shown.Compact is null)
            .Select(static shown => new TranscriptAnswers(shown.Shard, shown.Answers));
        TranscriptRound transcript = new(opened.Round, opened.Blobs, [.. pairwise], [.. disputes]);
        if (opened.CompactBlobs.IsEmpty)
            return transcript;
        CompactEvidence compact = new(opened.Seed.Bytes, opened.CompactBlobs, committee, clients);
        return transcript with { Compact = await compact.GatherAsync(ordered, [.. commands.OfType<DisputedAnswers>()], cancellationToken) };
    }

    /// <summary>Returns the answers that a shard committed to, or null if its node does not provide them.</summary>
    private async Task<ShardAnswers?> FindAnswersAsync(
        Epoch epoch, CommitteeMember holder, ShardIndex shard, Bytes32 commitment, CancellationToken cancellationToken)
    {
        try
        {
            ShardAnswers shown = await clients.For(holder).GetChallengeAnswersAsync(epoch, shard, cancellationToken);
            return shown.ComputeCommitment() == commitment ? shown : null;
        }
        catch (StorageNodeException)
        {
            // The transcript then records that the node provided no answers.
            return null;
        }
    }

    /// <summary>The question of an opened round.</summary>
    private sealed record OpenedQuestion(
        byte Round, ChallengeSeed Seed, ImmutableArray<TranscriptBlob> Blobs, ImmutableArray<TranscriptBlob> CompactBlobs);
}
