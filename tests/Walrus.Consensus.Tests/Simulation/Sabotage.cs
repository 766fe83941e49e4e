using System.Runtime.CompilerServices;

namespace Walrus.Consensus.Tests;

/// <summary>A rule that a run breaks on purpose, to show that the checks can fail.</summary>
public enum Weakening
{
    None,

    /// <summary>Nodes forget their lock after every input.</summary>
    Lock,

    /// <summary>The disk acknowledges the record, and a crash loses the last two seconds of writes.</summary>
    Sync,

    /// <summary>A quorum is one shard smaller.</summary>
    Quorum,

    /// <summary>A node that lost its record takes itself for a new one.</summary>
    LostRecord,

    /// <summary>Nodes never send anything a second time.</summary>
    Resend,
}

/// <summary>Reaches into private fields, so that the product needs no switch that weakens it.</summary>
internal static class Sabotage
{
    public static void LowerQuorum(ValidatorSet validators) => QuorumOf(validators)--;

    public static void ForgetLock(Validator validator) => ForgetLock(AlgorithmOf(RunnerOf(validator)));

    public static void ForgetLock(Tendermint algorithm) => LockOf(algorithm) = null;

    public static MessageLog LogOf(Validator validator) => LogOf(RunnerOf(validator));

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "<Quorum>k__BackingField")]
    private static extern ref int QuorumOf(ValidatorSet validators);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_runner")]
    private static extern ref HeightRunner RunnerOf(Validator validator);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_algorithm")]
    private static extern ref Tendermint AlgorithmOf(HeightRunner runner);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_log")]
    private static extern ref MessageLog LogOf(HeightRunner runner);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_locked")]
    private static extern ref CertifiedProposal? LockOf(Tendermint algorithm);
}
