using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using System.Security.Cryptography;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Ledger.Committees;
using Walrus.Runtime.Consensus.Voters;

namespace Walrus.Scenario.Tests.Runtime.Simulation;

/// <summary>
/// A clock that jumps from one scheduled action to the next. Actions with the same time run in the order they were scheduled.
/// </summary>
internal sealed class VirtualTime : TimeProvider
{
    private static readonly DateTimeOffset Begin = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly PriorityQueue<Action, (long AtMs, long Number)> _planned = new();
    private long _count;

    public long NowMs { get; private set; }

    public override long TimestampFrequency => 1000;

    public override long GetTimestamp() => NowMs;

    public override DateTimeOffset GetUtcNow() => Begin.AddMilliseconds(NowMs);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        throw new InvalidOperationException("The simulated code must not wait.");

    public void After(long delayMs, Action action) => _planned.Enqueue(action, (NowMs + delayMs, _count++));

    public void Every(long periodMs, Action action) => After(periodMs, () =>
    {
        action();
        Every(periodMs, action);
    });

    public void RunUntil(long endMs)
    {
        while (_planned.TryPeek(out Action? next, out (long AtMs, long) when) && when.AtMs <= endMs)
        {
            _planned.Dequeue();
            NowMs = when.AtMs;
            next();
        }

        NowMs = endMs;
    }
}

/// <summary>
/// Cheap fake signatures that aggregate like BLS signatures. Each check takes the virtual time of a pairing on a slow processor.
/// </summary>
internal sealed class FakeBls : VoteSigner, IAggregateVerifier, IPossessionVerifier
{
    public const byte WrongProof = 0xFF;

    private const int PairingMs = 4;

    /// <summary>The total virtual time that all checks have taken so far.</summary>
    public long SpentMs { get; private set; }

    public override byte[] Sign(BlsSecretKey key, ReadOnlySpan<byte> message) => ToSignature(Mix(HashOf(message), key.PublicKey));

    public override byte[] Aggregate(IReadOnlyList<byte[]> signatures) =>
        ToSignature(signatures.Aggregate(0UL, static (sum, signature) => sum + BitConverter.ToUInt64(signature)));

    public bool IsSignedBy(
        CertifyingCommittee committee, ImmutableArray<ushort> signers, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        SpentMs += PairingMs;
        ulong hash = HashOf(message);
        return signers.Aggregate(0UL, (sum, signer) => sum + Mix(hash, committee.Members[signer].Key)) == BitConverter.ToUInt64(signature);
    }

    public bool IsProven(ProofOfPossession claim, Epoch epoch, ReadOnlySpan<byte> proof)
    {
        SpentMs += PairingMs;
        return proof[0] != WrongProof;
    }

    private static ulong HashOf(ReadOnlySpan<byte> message) => BitConverter.ToUInt64(SHA256.HashData(message));

    private static ulong Mix(ulong hash, BlsPublicKey key)
    {
        ulong mixed = (hash ^ BitConverter.ToUInt64(key.Bytes.Span[8..])) * 0xD6E8FEB86659FD93;
        return mixed ^ (mixed >> 29);
    }

    private static byte[] ToSignature(ulong value) => [.. BitConverter.GetBytes(value), .. new byte[BlsSignature.Length - sizeof(ulong)]];
}

/// <summary>A meter factory that is disposed with its simulated process.</summary>
internal sealed class Meters : IMeterFactory
{
    private readonly Meter _meter = new("Walrus.Simulation");

    public Meter Create(MeterOptions options) => _meter;

    public void Dispose() => _meter.Dispose();
}
