using System.Globalization;
using Walrus.Client.Text;
using Walrus.Ledger;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Networks;

namespace Walrus.Grains.Outlook;

internal static class CapacityAdvice
{
    /// <summary>Tells an operator how to get more capacity, or when the votes that were already cast take effect.</summary>
    public static string AdviseOnCapacity(this LedgerMachine machine)
    {
        if (CapacityRules.FindPendingRise(machine.State) is not { } rise)
            return "Restart with a larger --capacity if the disks have room, or add a node with `walrus node add`.";
        string when = string.Create(CultureInfo.InvariantCulture, $"{machine.StartOf(rise.From.Value):yyyy-MM-dd HH:mm} UTC");
        string pending = $"The capacity rises to {RoundText.Size(rise.Bytes)} in epoch {rise.From}, at about {when}.";
        return machine.HasAdopted(Feature.ImmediateCapacity)
            ? pending
            : $"{pending} Run `walrus node adopt-rules` to make later rises immediate.";
    }
}
