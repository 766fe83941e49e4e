using System.Collections.Immutable;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;

namespace Walrus.Runtime.Replication;

/// <summary>
/// Caches the results of aggregate signature checks, whether valid or invalid, so that a certificate's pairing is computed only once. That
/// happens on any thread before its transaction is ordered, and is not repeated during execution.
/// </summary>
internal sealed class RememberingAggregateVerifier(IAggregateVerifier inner) : IAggregateVerifier
{
    private const int Capacity = 4096;

    private readonly Lock _lock = new();
    private readonly Dictionary<Bytes32, bool> _answers = [];
    private readonly Queue<Bytes32> _order = new();

    /// <summary>The checks that this process shares with its cluster, or null if it shares none.</summary>
    public SignatureVouchers? Vouchers { get; init; }

    /// <inheritdoc/>
    public bool IsSignedBy(
        CertifyingCommittee committee, ImmutableArray<ushort> signers, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        Bytes32 question = Digest(committee, signers, message, signature);
        lock (_lock)
        {
            if (_answers.TryGetValue(question, out bool known))
                return known;
        }

        if (Vouchers?.IsVouchedFor(question) == true)
            return true;
        bool answer = inner.IsSignedBy(committee, signers, message, signature);
        if (answer)
            Vouchers?.Vouch(question);
        Remember(question, answer);
        return answer;
    }

    private void Remember(Bytes32 question, bool answer)
    {
        lock (_lock)
        {
            if (!_answers.TryAdd(question, answer))
                return;
            _order.Enqueue(question);
            if (_order.Count > Capacity)
                _answers.Remove(_order.Dequeue());
        }
    }

    /// <summary>
    /// Hashes every input of the check: the number of signers, their keys, the signature and the message. The message comes last because it
    /// is the only variable-length input.
    /// </summary>
    private static Bytes32 Digest(
        CertifyingCommittee committee, ImmutableArray<ushort> signers, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        Blake2b256Hasher hasher = new();
        hasher.Update([(byte)signers.Length, (byte)(signers.Length >> 8)]);
        foreach (ushort signer in signers)
            hasher.Update(committee.Members[signer].Key.Bytes.Span);
        hasher.Update(signature);
        hasher.Update(message);
        return hasher.Finish();
    }
}
