using Walrus.Consensus;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Runtime.Consensus.Blocks;
using Walrus.Runtime.Nodes;

namespace Walrus.Runtime.Consensus.Voters;

/// <summary>
/// Wraps a <see cref="Validator"/> with its key, its signing record and its pending outputs. A voter without a node only verifies
/// decisions.
/// </summary>
internal sealed class Voter(
    NodeId id, LocalNode? node, SigningRecordFile? record, Digest network, VoteSigner signer, IAggregateVerifier signatures,
    long startedAtMs) : ISignatureScheme, IBlockValidator
{
    private readonly List<Output> _outputs = [];
    private readonly Dictionary<ValidatorSet, CertifyingCommittee> _keys = [];
    private HeightBlocks _height = null!;

    public NodeId Id => id;

    public LocalNode? Node => node;

    /// <summary>The validator, or null before the first height and after a disk failure.</summary>
    public Validator? Validator { get; private set; }

    /// <summary>The reason why the record could not be synced, or null if the sync succeeded.</summary>
    public string? DiskFailure { get; private set; }

    public bool IsRunning => Validator is not null && node?.Stopped != true;

    public bool IsMember => _height.Context.Validators.PositionOf(id) >= 0;

    /// <summary>Whether the voter has a signing record and a working disk. This property is thread-safe.</summary>
    public bool CanVote => record?.Synced is not null && DiskFailure is null;

    /// <summary>
    /// The highest block that the voter may have precommitted, or null if it has lost its signing record. This property is thread-safe.
    /// </summary>
    public ulong? VotedHeight =>
        record?.Synced is not { } signed ? null : signed.State.Locked is null ? Math.Max(signed.Height, 1) - 1 : signed.Height;

    /// <summary>Whether the voter will get its first record as soon as the ledger shows that its node has never run.</summary>
    public bool AwaitsLedger { get; set; }

    public bool HasDecided { get; private set; }

    /// <summary>Whether the voter has seen a valid block for this height, which other members may have decided already.</summary>
    public bool HasSeenBlock { get; private set; }

    public void StartHeight(HeightBlocks height, long clockMs)
    {
        // Late votes for the previous height are verified with the keys of that height's committee.
        foreach (ValidatorSet old in _keys.Keys.Where(set => set != _height.Context.Validators).ToList())
            _keys.Remove(old);
        (_height, _keys[height.Context.Validators], HasDecided, HasSeenBlock) = (height, height.Keys, false, false);
        Validator ??= new Validator(new ValidatorDependencies(id, network, this, this, new TimingOptions()), record?.Synced, startedAtMs);
        Handle(new Input.StartHeight(height.Context), clockMs);
    }

    public void Handle(Input input, long clockMs)
    {
        if (Validator is null || HasDecided)
            return;
        Output[] outputs = Validator.Handle(input, clockMs);
        _outputs.AddRange(outputs);
        HasDecided = outputs is [.., Output.Decide];
    }

    /// <summary>
    /// Syncs the newest record, and only then returns the outputs. If the sync fails, the outputs and the validator are discarded.
    /// </summary>
    public async Task<Output[]> TakeOutputsAsync()
    {
        Output[] outputs = [.. _outputs];
        _outputs.Clear();
        if (outputs.OfType<Output.Persist>().LastOrDefault() is not { } persist || record is null)
            return outputs;
        try
        {
            await record.SaveAsync(persist.Record);
            DiskFailure = null;
            return outputs;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            (Validator, DiskFailure, HasDecided) = (null, ex.Message, false);
            return [];
        }
    }

    public byte[] Sign(ReadOnlySpan<byte> message) => signer.Sign(node!.KeyIn(_height.Keys), message);

    public bool Verify(ValidatorSet validators, ReadOnlySpan<int> signers, ReadOnlySpan<byte> message, byte[] signature) =>
        signatures.IsSignedBy(_keys[validators], [.. signers.ToArray().Select(static signer => (ushort)signer)], message, signature);

    public byte[]? Aggregate(IReadOnlyList<byte[]> signatures) => signer.Aggregate(signatures);

    public bool IsExecuted(Candidate block) => _height.IsExecuted(block);

    public bool IsValid(Candidate block)
    {
        bool isValid = _height.IsValid(block);
        HasSeenBlock |= isValid;
        return isValid;
    }

    public bool IsFair(Candidate block) => _height.IsFair(block);
}

/// <summary>Creates and aggregates BLS signatures. The simulator overrides it with a cheaper scheme.</summary>
internal class VoteSigner
{
    public virtual byte[] Sign(BlsSecretKey key, ReadOnlySpan<byte> message) => key.Sign(message).Bytes.ToArray();

    public virtual byte[]? Aggregate(IReadOnlyList<byte[]> signatures)
    {
        List<BlsSignature> parsed = new(signatures.Count);
        foreach (byte[] bytes in signatures)
        {
            if (!BlsSignature.TryParse(bytes, out BlsSignature? signature))
                return null;
            parsed.Add(signature);
        }

        return BlsSignature.Aggregate(parsed).Bytes.ToArray();
    }
}
