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

/// <content>Queries of the current epoch's storage challenge, as of the latest block.</content>
internal sealed partial class LedgerMachine
{
    /// <summary>The nonces, openings, commitments and disputes of this epoch.</summary>
    public EpochChallenge Challenge => _state.Challenge.Value;

    /// <summary>The schedule of this epoch's rounds, or null during shard sync or if the epoch has no challenge.</summary>
    public ChallengeSchedule? ChallengeSchedule => ChallengeProgress.ScheduleOf(_state);

    /// <summary>The current challenge settings.</summary>
    public ChallengeSettings ChallengeSettings => ChallengeSettings.Of(_state);

    /// <summary>
    /// Explains why this network has no storage challenges, and when or how they will be enabled. Returns null if it has them.
    /// </summary>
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

    /// <summary>The round that is in progress at the time of the latest block, or null.</summary>
    public ChallengeRound? RunningRound => ChallengeProgress.Running(_state, Head.Header.TimestampMs);

    /// <summary>The time at which the challenge needs a block even if there are no transactions, or null if it needs none.</summary>
    public ulong? ChallengeBlockDueMs => ChallengeProgress.NextBlockMs(_state, Head.Header.TimestampMs);

    /// <summary>The number of blobs that are currently eligible for a challenge (M).</summary>
    public ulong EligibleBlobs => (ulong)_state.Certified.Value.Eligible;

    /// <summary>
    /// Whether a blob is eligible for a challenge. From a round's start until its opening, nodes do not serve such blobs.
    /// </summary>
    public bool IsEligible(BlobId blob) => Challenge.IsEligible(FindBlob(blob));

    /// <summary>
    /// Returns the blobs that a round of this epoch challenges (C) in ascending order, including blobs that have since been removed.
    /// Returns null if the round has not been opened.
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

    /// <summary>Returns a round's <see cref="ChallengedBlobs"/> by encoding, or null if the round has not been opened.</summary>
    internal SampledBlobs? SampleOf(int round) => Challenge.FindRound(round)?.Opening is { } opening
        ? SampledBlobs.Split(ChallengedBlobs(round)!, blob => opening.GoneWithColumns.Contains(blob) || HasColumns(blob))
        : null;

    /// <summary>
    /// Returns the number of a member's shards that would earn no reward if the epoch ended now. Returns 0 until a challenge round has
    /// finished.
    /// </summary>
    public int CountUnproven(string node) => Challenge.Rounds.IsEmpty || RunningRound is not null
        ? 0
        : ChallengeVerdict.Of(_state)?.Members.FirstOrDefault(member => FindNode(member.Member.Node)?.Name == node)?.Unproven.Length ?? 0;

    /// <summary>
    /// Returns the certified blobs that a round with this seed would challenge now, in ascending order. It is used for rehearsals.
    /// </summary>
    public IReadOnlyList<BlobId> BlobsAskedBy(ChallengeSeed seed) => PlanRehearsal(seed).Blobs;

    /// <summary>
    /// Returns the blobs and the time limit that a first challenge round with this seed would have. The time limit is null if the round
    /// would not be held.
    /// </summary>
    internal (IReadOnlyList<BlobId> Blobs, ulong? AllowedMs) PlanRehearsal(ChallengeSeed seed)
    {
        ulong certified = (ulong)_state.Certified.Value.Count;
        ChallengeSchedule schedule = new(ChallengeSettings, EpochStartMs: 0);
        ChallengeSample sample = new(_state, seed, certified, static blob => blob.CertifiedPosition is not null);
        RoundPlan? plan = schedule.Rounds > 0 && sample.Plan(schedule, round: 0) is { Windows: > 0 } held ? held : null;
        int count = plan?.Windows ?? Math.Max(schedule.Windows(round: 0, certified), Challenges.ChallengeSchedule.FewestWindows);
        ChallengeWindows windows = new(seed, Epoch, certified, count);
        return ([.. windows.All.SelectMany(_indexes.CertifiedWithin).Distinct().Where(IsCertified).Order()], plan?.AllowedMs);
    }

    /// <summary>Returns the reason why the ledger would refuse a node's <see cref="DeclareRepair"/> now, or null if it would not.</summary>
    internal string? RefuseRepair(ObjectId node) =>
        IsActive(Feature.DeclaredRepairs) ? RepairRules.Refuse(_state, node) : Reason.EUnknownCommand;

    /// <summary>
    /// Returns the signature checks for the nonces in a transaction. As with <see cref="CertificatesToCheck"/>, a caching verifier can run
    /// them in advance.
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
