using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Buys a reservation that starts in the current epoch.</summary>
/// <param name="Size">The number of encoded bytes to reserve in each epoch.</param>
/// <param name="EpochsAhead">The number of epochs, including the current epoch.</param>
[Command(10)]
internal sealed partial record ReserveSpace(ulong Size, uint EpochsAhead) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => ReservationRules.Reserve(context, this);
}

/// <summary>Buys a reservation for a period that may start in the future.</summary>
/// <param name="Size">The number of encoded bytes to reserve in each epoch.</param>
/// <param name="Start">The first epoch. An epoch in the past is treated as the current epoch.</param>
/// <param name="End">The end epoch (exclusive).</param>
[Command(11)]
internal sealed partial record ReserveSpaceFor(ulong Size, Epoch Start, Epoch End) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => ReservationRules.ReserveFor(context, this);
}

/// <summary>Splits a reservation at an epoch. The original keeps the earlier part, and a new reservation covers the rest.</summary>
/// <param name="Reservation">The reservation.</param>
/// <param name="At">The first epoch of the new reservation.</param>
[Command(12)]
internal sealed partial record SplitByEpoch(ObjectArgument Reservation, Epoch At) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => ReservationRules.SplitByEpoch(context, this);
}

/// <summary>Splits a reservation by size. The original keeps the given bytes, and a new reservation gets the rest.</summary>
/// <param name="Reservation">The reservation.</param>
/// <param name="Kept">The number of bytes that the original keeps.</param>
[Command(13)]
internal sealed partial record SplitBySize(ObjectArgument Reservation, ulong Kept) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => ReservationRules.SplitBySize(context, this);
}

/// <summary>Joins two reservations by amount if their starts are equal, otherwise by period.</summary>
/// <param name="First">The reservation that remains.</param>
/// <param name="Second">The reservation that is consumed.</param>
[Command(14)]
internal sealed partial record Fuse(ObjectArgument First, ObjectArgument Second) : Command
{
    internal override void Execute(TransactionContext context) => ReservationRules.Fuse(context, this);
}

/// <summary>Joins two reservations for the same period by adding their sizes.</summary>
/// <param name="First">The reservation that remains.</param>
/// <param name="Second">The reservation that is consumed.</param>
[Command(15)]
internal sealed partial record FuseAmount(ObjectArgument First, ObjectArgument Second) : Command
{
    internal override void Execute(TransactionContext context) => ReservationRules.FuseAmount(context, this);
}

/// <summary>Joins two reservations that have the same size and adjacent periods.</summary>
/// <param name="First">The reservation that remains.</param>
/// <param name="Second">The reservation that is consumed.</param>
[Command(16)]
internal sealed partial record FusePeriods(ObjectArgument First, ObjectArgument Second) : Command
{
    internal override void Execute(TransactionContext context) => ReservationRules.FusePeriods(context, this);
}

/// <summary>Destroys a reservation. There is no refund, and its capacity still counts as used.</summary>
/// <param name="Reservation">The reservation.</param>
[Command(17)]
internal sealed partial record DestroyReservation(ObjectArgument Reservation) : Command
{
    internal override void Execute(TransactionContext context) => ReservationRules.Destroy(context, this);
}
