using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger;

/// <content>The current epoch's storage challenge, as of the head.</content>
public sealed partial class LedgerMachine
{
    /// <summary>The nonces, openings, commitments and disputes of this epoch.</summary>
    public EpochChallenge Challenge => _state.Challenge.Value;

    /// <summary>When the rounds of this epoch begin and end; null while shards are moved, and in an epoch without a challenge.</summary>
    public ChallengeSchedule? ChallengeSchedule => ChallengeProgress.ScheduleOf(_state);

    /// <summary>The numbers that challenges depend on now.</summary>
    public ChallengeSettings ChallengeSettings => ChallengeSettings.Of(_state);

    /// <summary>Says why this network holds no storage challenges, and when or how it would; null if it holds them.</summary>
    public string? ExplainNoChallenges()
    {
        ChallengeSettings settings = ChallengeSettings;
        if (settings.ExplainAbsence() is not { } reason)
            return null;
        // A vote is counted when its epoch ends.
        Epoch unlocked = Epoch.Plus(1 + (uint)Parameter(GovernedParameter.ProposalTimeLockEpochs));
        IEnumerable<ScheduledChange> passing =
            from open in Proposals()
            where Tally(open.Id)!.Passes(Genesis.Shards)
            select new ScheduledChange(open.Earliest > unlocked ? open.Earliest : unlocked, open.Id, open.Change);
        foreach (ScheduledChange scheduled in ScheduledChanges.Concat(passing).OrderBy(static scheduled => scheduled.Effect))
        {
            settings = scheduled.Change switch
            {
                GovernedChange.Activate { Feature: Feature.ShortChallenges } => settings with { AllowsShortEpochs = true },
                GovernedChange.SetParameter { Parameter: GovernedParameter.ChallengeRounds } set =>
                    settings with { Rounds = (int)set.Value },
                _ => settings,
            };
            if (settings.ExplainAbsence() is null)
                return $"Storage challenges begin in epoch {scheduled.Effect}, when the nodes' vote for them takes effect.";
        }

        return reason;
    }

    /// <summary>The end of the founder's hash chain, or zero if this epoch's challenge needs none.</summary>
    internal Bytes32 ChallengeChainEnd => _state.ChallengeChainEnd;

    /// <summary>The round that runs at the time of the last block, or null.</summary>
    public ChallengeRound? RunningRound => ChallengeProgress.Running(_state, Head.Header.TimestampMs);

    /// <summary>When the challenge needs its next block even without a transaction; null if none is.</summary>
    public ulong? ChallengeBlockDueMs => ChallengeProgress.NextBlockMs(_state, Head.Header.TimestampMs);

    /// <summary>M, how many blobs a round may ask for now.</summary>
    public ulong EligibleBlobs => (ulong)_state.Certified.Value.Eligible;

    /// <summary>Whether a round may ask for a blob now; until it is opened, no node serves such blobs.</summary>
    public bool IsEligible(BlobId blob) => Challenge.IsEligible(FindBlob(blob));

    /// <summary>
    /// C, the blobs that a round of this epoch asks for, ascending; those included that are gone since. Null if it was not opened.
    /// </summary>
    public IReadOnlyList<BlobId>? ChallengedBlobs(int round)
    {
        if (Challenge.FindRound(round)?.Opening is not { } opening)
            return null;
        SortedSet<BlobId> challenged = [.. opening.Gone];
        foreach (ChallengeWindow window in opening.Laid.All)
            challenged.UnionWith(_indexes.CertifiedWithin(window).Where(IsEligible));
        return [.. challenged];
    }

    /// <summary>How many of a member's shards would earn nothing if the epoch ended now; 0 until a round is over.</summary>
    public int CountUnproven(string node) => Challenge.Rounds.IsEmpty || RunningRound is not null
        ? 0
        : ChallengeVerdict.Of(_state)?.Members.FirstOrDefault(member => FindNode(member.Member.Node)?.Name == node)?.Unproven.Length ?? 0;

    /// <summary>The certified blobs that a round with this seed would ask for if it were opened now, ascending: for rehearsals.</summary>
    public IReadOnlyList<BlobId> BlobsAskedBy(ChallengeSeed seed) => PlanRehearsal(seed).Blobs;

    /// <summary>The blobs and the deadline of a first round with this seed. No deadline if no such round would be held.</summary>
    internal (IReadOnlyList<BlobId> Blobs, ulong? AllowedMs) PlanRehearsal(ChallengeSeed seed)
    {
        ulong certified = (ulong)_state.Certified.Value.Count;
        ChallengeSchedule schedule = new(ChallengeSettings, EpochStartMs: 0);
        ChallengeSample sample = new(_state, seed, certified, static blob => blob.CertifiedPosition is not null);
        RoundPlan? plan = schedule.Rounds > 0 && sample.Plan(schedule, round: 0) is { Windows: > 0 } held ? held : null;
        int count = plan?.Windows ?? Math.Max(schedule.Windows(round: 0, certified), Challenges.ChallengeSchedule.FewestWindows);
        ChallengeWindows windows = new(seed, Epoch, certified, count);
        return ([.. windows.All.SelectMany(_indexes.CertifiedWithin).Distinct().Order()], plan?.AllowedMs);
    }

    /// <summary>The reason why the ledger would refuse a node's <see cref="DeclareRepair"/> now, or null.</summary>
    internal string? RefuseRepair(ObjectId node) =>
        IsActive(Feature.DeclaredRepairs) ? RepairRules.Refuse(_state, node) : Reason.EUnknownCommand;

    /// <summary>
    /// The nonces in a transaction with whatever it takes to check their signatures; for a verifier that remembers, as
    /// <see cref="CertificatesToCheck"/>.
    /// </summary>
    public IReadOnlyList<NonceCheck> NoncesToCheck(SignedTransaction signed)
    {
        ArgumentNullException.ThrowIfNull(signed);
        Committee committee = CurrentCommittee;
        if (!IsWorthChecking(signed))
            return [];
        return [.. signed.Transaction.Commands.OfType<RevealNonce>()
            .Where(nonce => committee.Find(nonce.Node) is not null).Select(nonce => new NonceCheck(
                committee.Certifying, committee.IndexOf(nonce.Node),
                new ProtocolMessage(Epoch, new ChallengeNonceMessage(Network.Bytes, nonce.Round)).ToBytes(), nonce.Signature))];
    }
}
