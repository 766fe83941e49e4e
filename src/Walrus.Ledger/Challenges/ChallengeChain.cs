using System.Text;
using Walrus.Core.Buffers;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;

namespace Walrus.Ledger.Challenges;

/// <summary>
/// The hash chain whose elements open storage challenges, from its end backwards: three for every epoch. Anyone who
/// knows an element knows those before it and none after it. Some are remembered on the way, so that each is a few hashes away.
/// </summary>
public sealed class ChallengeChain
{
    /// <summary>Epochs that a chain serves unless it is told otherwise; making it takes a few hundredths of a second.</summary>
    public const int DefaultEpochs = 1 << 16;

    private const int Stride = 512;

    // The process that founds a network needs the same chain again to open its challenges.
    private static readonly LruCache<Bytes32, ChallengeChain> Recent = new(capacity: 16);

    private readonly Bytes32[] _remembered;
    private readonly long _length;

    /// <summary>The chain that begins with <paramref name="secret"/>.</summary>
    /// <param name="secret">The secret from which the chain is derived.</param>
    /// <param name="epochs">For how many epochs it lasts.</param>
    public ChallengeChain(Bytes32 secret, int epochs = DefaultEpochs)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(epochs);
        _length = (long)epochs * ChallengeSchedule.MostRounds;
        _remembered = new Bytes32[_length / Stride + 1];
        _remembered[0] = secret;
        for (int i = 1; i < _remembered.Length; i++)
            _remembered[i] = Hash(_remembered[i - 1], Stride);
        End = Hash(_remembered[^1], _length % Stride);
    }

    /// <summary>The commitment to the chain that the genesis holds.</summary>
    public Bytes32 End { get; }

    /// <summary>The chain of an account in the network of this name: it can be derived again from the account's key.</summary>
    public static ChallengeChain Of(Ed25519Account account, string network)
    {
        ArgumentNullException.ThrowIfNull(account);
        Bytes32 secret = Blake2b256.Hash(account.SignBytes(Encoding.UTF8.GetBytes($"wal-pos/2/chain{network}")));
        return Recent.Find(secret) ?? Recent.GetOrAdd(secret, new ChallengeChain(secret));
    }

    /// <summary>Which element opens a round: how often it is hashed to give the end.</summary>
    public static long ElementOf(Epoch epoch, int round) => (long)epoch.Value * ChallengeSchedule.MostRounds + round;

    /// <summary>The element that opens a round; null when the chain has run out.</summary>
    public Bytes32? Preimage(Epoch epoch, int round)
    {
        long distance = _length - ElementOf(epoch, round);
        return distance < 0 ? null : Hash(_remembered[distance / Stride], distance % Stride);
    }

    /// <summary>Hashes <paramref name="times"/> times.</summary>
    public static Bytes32 Hash(Bytes32 element, long times)
    {
        Span<byte> bytes = stackalloc byte[Bytes32.Length];
        element.CopyTo(bytes);
        for (long i = 0; i < times; i++)
            Blake2b256.Hash(bytes, bytes);
        return new Bytes32(bytes);
    }
}
