using System.Collections.Immutable;
using Walrus.Core.Signatures;

namespace Walrus.Core.Messages;

/// <summary>
/// Collects confirmations of one message until they form a certificate. Once there are enough signatures, their aggregate is verified. Only
/// if that fails are they verified individually, and the invalid signatures dropped. This type is not thread-safe.
/// </summary>
internal sealed class ConfirmationAggregator
{
    private readonly CertifyingCommittee _committee;
    private readonly byte[] _message;
    private readonly IAggregateVerifier _verifier;
    private readonly CertificateStrength _strength;
    private readonly SortedDictionary<ushort, NodeConfirmation> _confirmations = [];
    private readonly HashSet<ushort> _verified = [];
    private readonly SortedSet<ushort> _rejected = [];
    private Lazy<ConfirmationCertificate?>? _anticipated;

    /// <summary>Collects confirmations of <paramref name="message"/> by members of <paramref name="committee"/>.</summary>
    /// <param name="committee">The committee whose members may confirm the message.</param>
    /// <param name="message">The message to confirm.</param>
    /// <param name="verifier">Verifies the aggregate signature, or null to use a default verifier that does not cache results.</param>
    /// <exception cref="ArgumentException">The message's epoch is not the committee's, or its type cannot be certified.</exception>
    public ConfirmationAggregator(CertifyingCommittee committee, ProtocolMessage message, IAggregateVerifier? verifier = null)
    {
        ArgumentNullException.ThrowIfNull(committee);
        ArgumentNullException.ThrowIfNull(message);
        if (message.Epoch != committee.Epoch)
            throw new ArgumentException($"The message is of epoch {message.Epoch}, the committee of {committee.Epoch}.", nameof(message));
        _committee = committee;
        _verifier = verifier ?? new BlsAggregateVerifier();
        _message = message.ToBytes();
        _strength = message.Type.RequiredStrength();
    }

    /// <summary>Whether a certificate is verified even if this process has computed all of it with the members' keys.</summary>
    public bool VerifiesOwnSignature { get; init; } = true;

    /// <summary>The total number of shards of the members whose confirmations have been collected.</summary>
    public int Weight => _confirmations.Keys.Sum(member => _committee.Members[member].Weight);

    /// <summary>Whether the collected confirmations are enough for a certificate, assuming that they are all valid.</summary>
    public bool IsEnough => _strength.IsReachedBy(Weight, _committee.Shards);

    /// <summary>The members whose signatures were invalid. Further confirmations from them are ignored.</summary>
    public ImmutableArray<ushort> Rejected => [.. _rejected];

    /// <summary>Adds a member's confirmation. Only the first confirmation from each member counts.</summary>
    /// <returns>True if the confirmation was added, or false if the member has already confirmed or was rejected.</returns>
    /// <exception cref="InvalidMessageException">The confirmation is for a different message.</exception>
    public bool Add(ushort member, SignedMessage confirmation)
    {
        ArgumentNullException.ThrowIfNull(confirmation);
        return Add(member, new NodeConfirmation(confirmation));
    }

    /// <summary>Returns the certificate, or null if there are not enough valid confirmations yet.</summary>
    public ConfirmationCertificate? TryCertify()
    {
        if (!IsEnough)
            return null;
        if (TryAggregate() is { } certificate)
            return certificate;
        DropBad();
        return IsEnough ? TryAggregate() : null;
    }

    /// <inheritdoc cref="Add(ushort, SignedMessage)"/>
    internal bool Add(ushort member, NodeConfirmation confirmation)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(member, _committee.Members.Length);
        if (!confirmation.Message.Span.SequenceEqual(_message))
            throw new InvalidMessageException($"Member {member} confirms another message.");
        return !_rejected.Contains(member) && _confirmations.TryAdd(member, confirmation);
    }

    /// <summary>
    /// Prepares the certificate in the background while the nodes sync the blob to disk. This is possible when the process has the
    /// keys of all members. The certificate is used only after every member has confirmed the blob.
    /// </summary>
    /// <param name="keys">The key of each member, in the committee's order.</param>
    internal void Anticipate(BlsSecretKey[] keys)
    {
        _anticipated = new(() => TryAggregate(
            new(keys.Index().ToDictionary(static key => (ushort)key.Index, key => new NodeConfirmation(_message, key.Item)))));
        _ = Task.Run(() => _anticipated.Value);
    }

    private ConfirmationCertificate? TryAggregate()
    {
        bool isUnanimous = _confirmations.Values.Count(static confirmation => confirmation.Signer is not null) == _committee.Members.Length;
        return (isUnanimous ? _anticipated?.Value : null) ?? TryAggregate(_confirmations);
    }

    private ConfirmationCertificate? TryAggregate(SortedDictionary<ushort, NodeConfirmation> confirmations)
    {
        SignatureSum sum = new();
        foreach (NodeConfirmation signed in confirmations.Values.Where(static confirmation => confirmation.Signer is null))
        {
            if (!sum.TryAdd(signed.Signature.Span))
                return null;
        }

        IEnumerable<BlsSecretKey> ownKeys = confirmations.Values.Select(static confirmation => confirmation.Signer).OfType<BlsSecretKey>();
        if (BlsSecretKey.SignTogether(ownKeys, _message) is { } joint && !sum.TryAdd(joint.Bytes.Span))
            return null;

        ImmutableArray<ushort> signers = [.. confirmations.Keys];
        if (!sum.TryFinish(out BlsSignature? aggregate))
            return null;
        bool isTrusted = !VerifiesOwnSignature
            && confirmations.All(pair => pair.Value.Signer?.PublicKey == _committee.Members[pair.Key].Key);
        return isTrusted || _verifier.IsSignedBy(_committee, signers, _message, aggregate.Bytes.Span)
            ? new ConfirmationCertificate(signers, _message, aggregate.Bytes)
            : null;
    }

    private void DropBad()
    {
        foreach ((ushort member, NodeConfirmation confirmation) in _confirmations.ToArray())
        {
            if (_verified.Contains(member))
                continue;
            if (IsFrom(_committee.Members[member].Key, confirmation))
            {
                _verified.Add(member);
                continue;
            }

            _confirmations.Remove(member);
            _rejected.Add(member);
        }
    }

    private bool IsFrom(BlsPublicKey key, NodeConfirmation confirmation) => confirmation.Signer is { } signer
        ? signer.PublicKey == key
        : BlsSignature.TryParse(confirmation.Signature.Span, out BlsSignature? signature) && BlsVerifier.Verify(key, _message, signature);
}
