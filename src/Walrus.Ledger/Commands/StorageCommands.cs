using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Buys space from now on; creates a reservation.</summary>
/// <param name="Size">Encoded bytes in each epoch.</param>
/// <param name="EpochsAhead">Number of epochs, the current one included.</param>
[Command(10)]
public sealed partial record ReserveSpace(ulong Size, uint EpochsAhead) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => ReservationRules.Reserve(context, this);
}

/// <summary>Buys space for a window that may lie ahead; creates a reservation.</summary>
/// <param name="Size">Encoded bytes in each epoch.</param>
/// <param name="Start">First epoch; one in the past counts as the current.</param>
/// <param name="End">Epoch at which the reservation ends, itself not covered.</param>
[Command(11)]
public sealed partial record ReserveSpaceFor(ulong Size, Epoch Start, Epoch End) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => ReservationRules.ReserveFor(context, this);
}

/// <summary>Cuts a reservation in time: it keeps the earlier part, a new one covers the rest.</summary>
/// <param name="Reservation">The reservation.</param>
/// <param name="At">First epoch of the new one.</param>
[Command(12)]
public sealed partial record SplitByEpoch(ObjectArgument Reservation, Epoch At) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => ReservationRules.SplitByEpoch(context, this);
}

/// <summary>Cuts a reservation in size: it keeps the given bytes, a new one has the rest.</summary>
/// <param name="Reservation">The reservation.</param>
/// <param name="Kept">Bytes that it keeps.</param>
[Command(13)]
public sealed partial record SplitBySize(ObjectArgument Reservation, ulong Kept) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => ReservationRules.SplitBySize(context, this);
}

/// <summary>Joins two reservations by amount if their starts are equal, otherwise by period.</summary>
/// <param name="First">The one that remains.</param>
/// <param name="Second">The one that is consumed.</param>
[Command(14)]
public sealed partial record Fuse(ObjectArgument First, ObjectArgument Second) : Command
{
    internal override void Execute(TransactionContext context) => ReservationRules.Fuse(context, this);
}

/// <summary>Adds the bytes of a reservation of the same period.</summary>
/// <param name="First">The one that remains.</param>
/// <param name="Second">The one that is consumed.</param>
[Command(15)]
public sealed partial record FuseAmount(ObjectArgument First, ObjectArgument Second) : Command
{
    internal override void Execute(TransactionContext context) => ReservationRules.FuseAmount(context, this);
}

/// <summary>Appends a reservation of the same size that touches this one in time.</summary>
/// <param name="First">The one that remains.</param>
/// <param name="Second">The one that is consumed.</param>
[Command(16)]
public sealed partial record FusePeriods(ObjectArgument First, ObjectArgument Second) : Command
{
    internal override void Execute(TransactionContext context) => ReservationRules.FusePeriods(context, this);
}

/// <summary>Destroys a reservation: no refund, and the capacity stays counted.</summary>
/// <param name="Reservation">The reservation.</param>
[Command(17)]
public sealed partial record DestroyReservation(ObjectArgument Reservation) : Command
{
    internal override void Execute(TransactionContext context) => ReservationRules.Destroy(context, this);
}
