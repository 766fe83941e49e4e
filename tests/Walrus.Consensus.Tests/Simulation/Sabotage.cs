using System.Runtime.CompilerServices;
using Walrus.Consensus.Algorithm;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Heights;

namespace Walrus.Consensus.Tests.Simulation;

/// <summary>A consensus rule that a simulation deliberately violates, to verify that the checks detect it.</summary>
public enum Weakening
{
    None,

    /// <summary>Nodes forget their lock after every input.</summary>
    Lock,

    /// <summary>The disk acknowledges writes of the signing record, but a crash loses the last two seconds of writes.</summary>
    Sync,

    /// <summary>The quorum is one shard too small.</summary>
    Quorum,

    /// <summary>A node that lost its signing record behaves like a new node.</summary>
    LostRecord,

    /// <summary>Nodes never resend a message.</summary>
    Resend,
}

/// <summary>Accesses a validator's private fields, so that tests can break its rules without a switch in the product code.</summary>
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
