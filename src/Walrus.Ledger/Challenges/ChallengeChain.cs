using System.Text;
using Walrus.Core.Buffers;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;

namespace Walrus.Ledger.Challenges;

/// <summary>
/// The hash chain whose elements open storage challenges. Elements are revealed in reverse order, three per epoch, so a revealed element
/// can be used to compute past elements but not future ones. Intermediate elements are cached to make lookups fast.
/// </summary>
internal sealed class ChallengeChain
{
    /// <summary>The default number of epochs that a chain covers. Computing such a chain takes tens of milliseconds.</summary>
    public const int DefaultEpochs = 1 << 16;

    private const int Stride = 512;

    // Caches recent chains, because the process that creates a network needs the same chain again to open its challenges.
    private static readonly LruCache<Bytes32, ChallengeChain> Recent = new(capacity: 16);

    private readonly Bytes32[] _remembered;
    private readonly long _length;

    /// <summary>Creates the chain that begins with <paramref name="secret"/>.</summary>
    /// <param name="secret">The secret from which the chain is derived.</param>
    /// <param name="epochs">The number of epochs that the chain covers.</param>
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

    /// <summary>The last element of the chain, which the genesis stores as a commitment.</summary>
    public Bytes32 End { get; }

    /// <summary>Derives an account's chain for the named network. The same key always gives the same chain.</summary>
    public static ChallengeChain Of(Ed25519Account account, string network)
    {
        ArgumentNullException.ThrowIfNull(account);
        Bytes32 secret = Blake2b256.Hash(account.SignBytes(Encoding.UTF8.GetBytes($"wal-pos/2/chain{network}")));
        return Recent.Find(secret) ?? Recent.GetOrAdd(secret, new ChallengeChain(secret));
    }

    /// <summary>Returns the index of the element that opens a round, which is the number of hashes from that element to the end.</summary>
    public static long ElementOf(Epoch epoch, int round) => (long)epoch.Value * ChallengeSchedule.MostRounds + round;

    /// <summary>Returns the element that opens a round, or null if the chain is exhausted.</summary>
    public Bytes32? Preimage(Epoch epoch, int round)
    {
        long distance = _length - ElementOf(epoch, round);
        return distance < 0 ? null : Hash(_remembered[distance / Stride], distance % Stride);
    }

    /// <summary>Hashes an element <paramref name="times"/> times.</summary>
    public static Bytes32 Hash(Bytes32 element, long times)
    {
        Span<byte> bytes = stackalloc byte[Bytes32.Length];
        element.CopyTo(bytes);
        for (long i = 0; i < times; i++)
            Blake2b256.Hash(bytes, bytes);
        return new Bytes32(bytes);
    }
}
