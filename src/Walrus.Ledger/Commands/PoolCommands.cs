using Walrus.Ledger.Execution;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Buys space and makes a storage pool of it.</summary>
/// <param name="Capacity">Encoded bytes.</param>
/// <param name="Epochs">Number of epochs, the current one included.</param>
[Command(40)]
public sealed partial record CreatePool(ulong Capacity, uint Epochs) : Command
{
    internal override ushort CreatedObjects => 2;

    internal override void Execute(TransactionContext context) => StoragePoolRules.Create(context, this);
}

/// <summary>Makes a storage pool of a reservation.</summary>
/// <param name="Reservation">Wrapped whole; usable now.</param>
[Command(41)]
public sealed partial record CreatePoolWithReservation(ObjectArgument Reservation) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => StoragePoolRules.CreateWithReservation(context, this);
}

/// <summary>Extends a pool, and every blob in it, by paying.</summary>
/// <param name="Pool">The pool, or the bucket with its capability.</param>
/// <param name="Epochs">Epochs to add.</param>
[Command(46)]
public sealed partial record ExtendPool(PoolArgument Pool, uint Epochs) : Command
{
    internal override void Execute(TransactionContext context) => StoragePoolRules.Extend(context, this);
}

/// <summary>Adds capacity to a pool by paying, from now until it ends.</summary>
/// <param name="Pool">The pool, or the bucket with its capability.</param>
/// <param name="Bytes">Encoded bytes to add.</param>
[Command(47)]
public sealed partial record IncreasePool(PoolArgument Pool, ulong Bytes) : Command
{
    internal override void Execute(TransactionContext context) => StoragePoolRules.Increase(context, this);
}

/// <summary>Adds a reservation with the same end to a pool.</summary>
/// <param name="Pool">The pool; the sender owns it.</param>
/// <param name="Reservation">Consumed.</param>
[Command(48)]
public sealed partial record IncreasePoolWithReservation(ObjectArgument Pool, ObjectArgument Reservation) : Command
{
    internal override void Execute(TransactionContext context) => StoragePoolRules.IncreaseWithReservation(context, this);
}

/// <summary>Takes unused capacity out of a pool as a reservation.</summary>
/// <param name="Pool">The pool; the sender owns it.</param>
/// <param name="Bytes">Encoded bytes to take out.</param>
[Command(49)]
public sealed partial record DecreasePool(ObjectArgument Pool, ulong Bytes) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => StoragePoolRules.Decrease(context, this);
}

/// <summary>Takes a part of the unused capacity out of a pool as a reservation.</summary>
/// <param name="Pool">The pool; the sender owns it.</param>
/// <param name="Percent">Of what is unused, rounded down.</param>
[Command(50)]
public sealed partial record DecreasePoolByPercent(ObjectArgument Pool, byte Percent) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => StoragePoolRules.DecreaseByPercent(context, this);
}

/// <summary>Unwraps the reservation of an empty pool.</summary>
/// <param name="Pool">The pool; the sender owns it.</param>
[Command(51)]
public sealed partial record DestroyPool(ObjectArgument Pool) : Command
{
    internal override void Execute(TransactionContext context) => StoragePoolRules.Destroy(context, this);
}

/// <summary>Turns a pool into a public bucket, with a capability for the sender.</summary>
/// <param name="Pool">The pool; the sender owns it.</param>
[Command(58)]
public sealed partial record CreateBucket(ObjectArgument Pool) : Command
{
    internal override ushort CreatedObjects => 2;

    internal override void Execute(TransactionContext context) => StoragePoolRules.CreateBucket(context, this);
}
