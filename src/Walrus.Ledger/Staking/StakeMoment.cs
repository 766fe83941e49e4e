using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Staking;

/// <summary>The epoch and committee state that determine when a staking operation takes effect (control plane 3.3).</summary>
/// <param name="Epoch">The current epoch.</param>
/// <param name="Selected">Whether the next committee is chosen.</param>
/// <param name="InCurrent">Whether the node is in the current committee.</param>
/// <param name="InNext">Whether the node is in the next committee. It is false until that committee is selected.</param>
internal readonly record struct StakeMoment(Epoch Epoch, bool Selected, bool InCurrent, bool InNext)
{
    /// <summary>The epoch in which a stake that is added now becomes active.</summary>
    public Epoch Activation => Epoch.Plus(Selected ? 2u : 1u);

    /// <summary>Whether the node is in neither committee.</summary>
    public bool IsOutside => !InCurrent && !InNext;
}
