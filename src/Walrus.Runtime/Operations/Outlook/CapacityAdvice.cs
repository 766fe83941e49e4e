using System.Globalization;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;

namespace Walrus.Runtime.Operations.Outlook;

internal static class CapacityAdvice
{
    // Anyone can send an account any number of reservations.
    private const int MaxSpareReservations = 256;

    /// <summary>Lists the reservations on an account's first page that hold no blob and can be used now.</summary>
    public static IEnumerable<StorageReservation> ListSpareSpace(this LedgerMachine machine, Address owner) =>
        machine.OwnedReservations(owner).Take(MaxSpareReservations).Where(space => space.Size > 0 && space.Covers(machine.Epoch));

    /// <summary>Returns the capacity that deleted blobs have left to S3's account. It counts as sold, but S3 reuses it.</summary>
    public static ulong CountReusableBytes(this LedgerMachine machine, Address? s3)
    {
        decimal bytes = s3 is { } owner ? machine.ListSpareSpace(owner).Sum(static space => (decimal)space.Size) : 0;
        return (ulong)Math.Min(bytes, machine.UsedCapacity);
    }

    /// <summary>Tells an operator how to get more capacity, or when the votes that were already cast take effect.</summary>
    public static string AdviseOnCapacity(this LedgerMachine machine)
    {
        if (CapacityRules.FindPendingRise(machine.State) is not { } rise)
            return "Restart with a larger --capacity if the disks have room, or add a node with `walrus node add`.";
        string when = string.Create(CultureInfo.InvariantCulture, $"{machine.StartOf(rise.From.Value):yyyy-MM-dd HH:mm} UTC");
        string pending = $"The capacity rises to {HumanText.Size(rise.Bytes)} in epoch {rise.From}, at about {when}.";
        return machine.HasAdopted(Feature.ImmediateCapacity)
            ? pending
            : $"{pending} Run `walrus node adopt-rules` to make later rises immediate.";
    }
}
