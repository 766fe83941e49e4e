using Walrus.Ledger.Execution;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Buys space and creates a storage pool from it.</summary>
/// <param name="Capacity">The capacity in encoded bytes.</param>
/// <param name="Epochs">The number of epochs, including the current epoch.</param>
[Command(40)]
internal sealed partial record CreatePool(ulong Capacity, uint Epochs) : Command
{
    internal override ushort CreatedObjects => 2;

    internal override void Execute(TransactionContext context) => StoragePoolRules.Create(context, this);
}

/// <summary>Creates a storage pool from a reservation.</summary>
/// <param name="Reservation">The reservation, which must cover the current epoch. The pool takes all of it.</param>
[Command(41)]
internal sealed partial record CreatePoolWithReservation(ObjectArgument Reservation) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => StoragePoolRules.CreateWithReservation(context, this);
}

/// <summary>Extends a pool and every blob in it at the sender's expense.</summary>
/// <param name="Pool">The pool, or the bucket with its capability.</param>
/// <param name="Epochs">The number of epochs to add.</param>
[Command(46)]
internal sealed partial record ExtendPool(PoolArgument Pool, uint Epochs) : Command
{
    internal override void Execute(TransactionContext context) => StoragePoolRules.Extend(context, this);
}

/// <summary>Buys more capacity for a pool, from the current epoch until the pool expires.</summary>
/// <param name="Pool">The pool, or the bucket with its capability.</param>
/// <param name="Bytes">Encoded bytes to add.</param>
[Command(47)]
internal sealed partial record IncreasePool(PoolArgument Pool, ulong Bytes) : Command
{
    internal override void Execute(TransactionContext context) => StoragePoolRules.Increase(context, this);
}

/// <summary>Adds a reservation to a pool. Both must have the same end epoch.</summary>
/// <param name="Pool">The pool, which the sender must own.</param>
/// <param name="Reservation">The reservation, which is consumed.</param>
[Command(48)]
internal sealed partial record IncreasePoolWithReservation(ObjectArgument Pool, ObjectArgument Reservation) : Command
{
    internal override void Execute(TransactionContext context) => StoragePoolRules.IncreaseWithReservation(context, this);
}

/// <summary>Takes unused capacity out of a pool as a reservation.</summary>
/// <param name="Pool">The pool, which the sender must own.</param>
/// <param name="Bytes">Encoded bytes to take out.</param>
[Command(49)]
internal sealed partial record DecreasePool(ObjectArgument Pool, ulong Bytes) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => StoragePoolRules.Decrease(context, this);
}

/// <summary>Takes a part of the unused capacity out of a pool as a reservation.</summary>
/// <param name="Pool">The pool, which the sender must own.</param>
/// <param name="Percent">The percentage of the unused capacity to take out. The result is rounded down.</param>
[Command(50)]
internal sealed partial record DecreasePoolByPercent(ObjectArgument Pool, byte Percent) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => StoragePoolRules.DecreaseByPercent(context, this);
}

/// <summary>Destroys an empty pool and returns its reservation to the owner.</summary>
/// <param name="Pool">The pool, which the sender must own.</param>
[Command(51)]
internal sealed partial record DestroyPool(ObjectArgument Pool) : Command
{
    internal override void Execute(TransactionContext context) => StoragePoolRules.Destroy(context, this);
}

/// <summary>Turns a pool into a public bucket, with a capability for the sender.</summary>
/// <param name="Pool">The pool, which the sender must own.</param>
[Command(58)]
internal sealed partial record CreateBucket(ObjectArgument Pool) : Command
{
    internal override ushort CreatedObjects => 2;

    internal override void Execute(TransactionContext context) => StoragePoolRules.CreateBucket(context, this);
}
