using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Expiry;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Queries;
using Walrus.Ledger.Renewing;
using Walrus.Ledger.Staking;

namespace Walrus.Ledger.State;

/// <summary>
/// The entire state of the ledger, organized as a stack of layers. The bottom layer is the committed state, the next layer is the block
/// being built, and the top layer is the running transaction. Discarding a layer undoes its changes.
/// </summary>
internal sealed class LedgerState
{
    private readonly List<ILayer> _parts = [];

    /// <summary>Creates the bottom layer of a new network.</summary>
    public LedgerState(NetworkRules rules, SystemState system, EpochState epochs, MarketState? markets = null)
    {
        Rules = rules;
        System = Own(new Cell<SystemState>(system));
        Epochs = Own(new Cell<EpochState>(epochs));
        ActiveSet = Own(new Cell<ActiveSet>(Committees.ActiveSet.Empty));
        Attendance = Own(new Cell<Attendance>(Committees.Attendance.Full));
        Accounts = Own(new Table<Address, Account>());
        Objects = Own(new Table<ObjectId, LedgerObject>());
        Nodes = Own(new Table<ObjectId, StorageNode>());
        Pools = Own(new Table<ObjectId, StakingPool>());
        Slashings = Own(new Table<ObjectId, SlashingProposal>());
        Blobs = Own(new Table<BlobId, BlobInfo>());
        Wrappers = Own(new Table<ObjectId, Wrapper>());
        Expiry = Own(new Cell<ExpiryCursor>(ExpiryCursor.Done));
        Markets = Own(markets ?? new MarketState());
        Challenge = Own(new Cell<EpochChallenge>(EpochChallenge.None));
        Certified = Own(new Cell<CertifiedBlobs>(CertifiedBlobs.None));
        Names = Own(new NodeNames());
        Fees = Own(new FeeState());
        Renewals = Own(new RenewalState());
    }

    private LedgerState(LedgerState parent)
    {
        Parent = parent;
        Rules = parent.Rules;
        System = Own(new Cell<SystemState>(parent.System));
        Epochs = Own(new Cell<EpochState>(parent.Epochs));
        ActiveSet = Own(new Cell<ActiveSet>(parent.ActiveSet));
        Attendance = Own(new Cell<Attendance>(parent.Attendance));
        Accounts = Own(new Table<Address, Account>(parent.Accounts));
        Objects = Own(new Table<ObjectId, LedgerObject>(parent.Objects));
        Nodes = Own(new Table<ObjectId, StorageNode>(parent.Nodes));
        Pools = Own(new Table<ObjectId, StakingPool>(parent.Pools));
        Slashings = Own(new Table<ObjectId, SlashingProposal>(parent.Slashings));
        Blobs = Own(new Table<BlobId, BlobInfo>(parent.Blobs));
        Wrappers = Own(new Table<ObjectId, Wrapper>(parent.Wrappers));
        Expiry = Own(new Cell<ExpiryCursor>(parent.Expiry));
        Markets = Own(new MarketState(parent.Markets));
        Challenge = Own(new Cell<EpochChallenge>(parent.Challenge));
        Certified = Own(new Cell<CertifiedBlobs>(parent.Certified));
        Names = Own(new NodeNames(parent.Names));
        Fees = Own(new FeeState(parent.Fees));
        Renewals = Own(new RenewalState(parent.Renewals));
    }

    /// <summary>The layer below this one, or null if this is the bottom layer.</summary>
    public LedgerState? Parent { get; }

    public NetworkRules Rules { get; }

    public Cell<SystemState> System { get; }

    public Cell<EpochState> Epochs { get; }

    public Cell<ActiveSet> ActiveSet { get; }

    /// <summary>The attendance record. It stays empty and is not serialized until <see cref="Feature.OpenNetwork"/> is active.</summary>
    public Cell<Attendance> Attendance { get; }

    public Table<Address, Account> Accounts { get; }

    public Table<ObjectId, LedgerObject> Objects { get; }

    public Table<ObjectId, StorageNode> Nodes { get; }

    /// <summary>The staking pools, by node id.</summary>
    public Table<ObjectId, StakingPool> Pools { get; }

    /// <summary>The open slashing votes, by candidate.</summary>
    public Table<ObjectId, SlashingProposal> Slashings { get; }

    public Table<BlobId, BlobInfo> Blobs { get; }

    /// <summary>
    /// The shared blobs, by the id of the blob object that they wrap. This table is derived from the objects and is not hashed.
    /// </summary>
    public Table<ObjectId, Wrapper> Wrappers { get; }

    /// <summary>The indexes of the committed state. Only the bottom layer of a running ledger has them.</summary>
    public LedgerIndexes? Indexes { get; set; }

    /// <summary>The indexes of the bottom layer, which describe the latest block.</summary>
    public LedgerIndexes? CommittedIndexes => Indexes ?? Parent?.CommittedIndexes;

    /// <summary>The progress of expiry. It is not serialized until <see cref="Feature.GradualExpiry"/> is active.</summary>
    public Cell<ExpiryCursor> Expiry { get; }

    /// <summary>Whether <see cref="Blobs"/> may still have ended copies. <see cref="BlobRegistry.Find"/> hides them.</summary>
    public bool IsExpiring => Expiry.Value.IsRunning;

    /// <summary>Pools, deny lists, event blobs, subsidies, read channels and governance.</summary>
    public MarketState Markets { get; }

    public Cell<EpochChallenge> Challenge { get; }

    public Cell<CertifiedBlobs> Certified { get; }

    public NodeNames Names { get; }

    public FeeState Fees { get; }

    public RenewalState Renewals { get; }

    /// <summary>The current epoch (control plane 1.2).</summary>
    public Epoch Now => Epochs.Value.Current.Epoch;

    /// <summary>Returns the value of a governed parameter.</summary>
    public ulong Parameter(GovernedParameter parameter) => Markets.Governance.Value.Parameter(parameter);

    /// <summary>Whether the committee decides the next block.</summary>
    public bool OrdersByCommittee => Parameter(GovernedParameter.CommitteeOrdering) != 0;

    /// <summary>The end of the founder's hash chain, or zero if challenges need none.</summary>
    public Bytes32 ChallengeChainEnd => OrdersByCommittee ? default : Rules.ChallengeChainEnd;

    /// <summary>Whether a feature is active.</summary>
    public bool IsActive(Feature feature) => Markets.Governance.Value.Features.ContainsKey(feature);

    /// <summary>Returns the id of the shared blob that wraps a blob object, or null if the object is not shared.</summary>
    public ObjectId? FindShared(ObjectId wrapped) => Wrappers.Find(wrapped)?.Id;

    /// <summary>
    /// Returns all certified blobs in a challenge window. The result may also contain duplicates and uncertified blobs, and its order and
    /// extra entries may differ between replicas.
    /// </summary>
    public IEnumerable<BlobId> CertifiedWithin(ChallengeWindow window) => Indexes?.CertifiedWithin(window)
        ?? Blobs.ChangedKeys.Where(blob => window.Contains(blob.Bytes)).Concat(Parent?.CertifiedWithin(window) ?? []);

    /// <summary>Creates a layer on top of this one.</summary>
    public LedgerState Fork() => new(this);

    /// <summary>Applies all changes to the parent layer. This layer can then be reused.</summary>
    public void Commit() => _parts.ForEach(static part => part.Commit());

    /// <summary>Discards all changes. This layer can then be reused.</summary>
    public void Clear() => _parts.ForEach(static part => part.Clear());

    private T Own<T>(T part) where T : ILayer
    {
        _parts.Add(part);
        return part;
    }
}

/// <summary>The id of the shared blob that wraps a blob object.</summary>
internal sealed record Wrapper(ObjectId Id);
