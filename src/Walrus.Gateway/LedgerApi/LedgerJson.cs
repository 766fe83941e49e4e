using System.Globalization;
using System.Text.Json;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Proofs;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Replication.History;

namespace Walrus.Gateway.LedgerApi;

/// <summary>Turns the ledger's state into the records that the ledger API sends (interfaces 2).</summary>
internal static class LedgerJson
{
    public static LedgerInfoBody Info(LedgerMachine machine) => new(
        machine.Network.ToString(),
        machine.Epoch.Value,
        machine.EpochStatus.Phase.Kind.ToString(),
        // The times are unknown while the nodes attest, because the epoch's clock starts when they reach a quorum (control plane 4.8).
        machine.EpochStatus.StartMs is { } start ? Time(start) : null,
        machine.EpochStatus.EndMs is { } end ? Time(end) : null,
        machine.Genesis.EpochDurationMs,
        machine.Genesis.MaxEpochsAhead,
        (uint)machine.Genesis.Shards,
        (ulong)new RedStuffParameters(machine.Genesis.Shards).MaxBlobSize,
        new PricesBody(machine.Prices.Storage, machine.Prices.Write, machine.Prices.Read),
        new CapacityBody(machine.TotalCapacity, machine.UsedCapacity),
        machine.Supply,
        Of(machine.CurrentCommittee, machine),
        machine.PreviousCommittee is { } previous ? Of(previous, machine) : null,
        machine.NextCommittee is { } next ? Of(next, machine) : null,
        new HeadBody(machine.Head.Height, Hex(machine.Head.Hash), Time(machine.Head.Header.TimestampMs)),
        machine.Fees is { IsCharged: true } fees
            ? new FeesBody(
                fees.UnitPrice, fees.StatePrice, fees.FloorPrice, fees.StoreFee, fees.DefaultMaxFee, fees.Budget, fees.RecentUnits)
            : null);

    /// <summary>Returns an account with a page of its objects, or null if nothing was ever sent to it.</summary>
    public static AccountBody? FindAccount(LedgerMachine machine, Address address, ObjectId? after, int limit)
    {
        Account? found = machine.FindAccount(address);
        // An address that has received objects but no WAL has no account entry.
        if (found is null && machine.OwnedObjects(address).Any())
            found = new Account(Balance: 0, Nonce: 0);
        if (found is not { } account)
            return null;
        ObjectId[] page = [.. machine.OwnedObjects(address, after).Take(limit + 1)];
        IEnumerable<OwnedObjectBody> objects = page.Take(limit).Select(machine.FindObject).OfType<LedgerObject>()
            .Select(static item => new OwnedObjectBody(item.Id, TypeOf(item.GetType()), (item as BlobObject)?.BlobId));
        return new AccountBody(address, account.Balance, account.Nonce, [.. objects], page.Length > limit ? page[limit - 1] : null);
    }

    /// <summary>Returns the object or storage node with this id, or null if there is neither. Both use the same kind of id.</summary>
    public static object? FindObject(LedgerMachine machine, ObjectId id) => ((object?)machine.FindObject(id) ?? machine.FindNode(id)) switch
    {
        null => null,
        StorageReservation space =>
            new StorageReservationBody(TypeOf(space.GetType()), space.Id, space.Owner, space.Start.Value, space.End.Value, space.Size),
        BlobObject blob => Of(blob),
        SharedBlob shared => new SharedBlobBody(TypeOf(shared.GetType()), shared.Id, shared.Funds, Of(shared.Blob)),
        var other => RecordJson.ToElement(other, ("type", TypeOf(other.GetType()))),
    };

    /// <summary>Returns the JSON name of an object type.</summary>
    public static string TypeOf(Type kind) =>
        kind == typeof(StorageReservation) ? "storage"
            : kind == typeof(BlobObject) ? "blob" : JsonNamingPolicy.CamelCase.ConvertName(kind.Name);

    public static LedgerEventBody Of(LedgerEvent item) => new(
        item.Position, item.Height, item.TransactionIndex == LedgerEvent.NoTransaction ? null : item.TransactionIndex, item.EventIndex,
        item.Body.Kind.ToString(), RecordJson.ToElement(item.Body));

    public static JsonElement Of(Command command) => RecordJson.ToElement(command, ("kind", command.Kind.ToString()));

    public static EffectsBody Of(TransactionEffects effects) => new(
        effects.Digest.ToString(), effects.Height, StatusOf(effects.Status), effects.Status.AbortReason, AbortedCommand(effects.Status),
        new CostBody(effects.Cost.Storage, effects.Cost.Write, effects.Cost.Other),
        [.. effects.Created], [.. effects.Mutated], [.. effects.Deleted], [.. effects.Events.Select(Of)]);

    public static ReceiptBody Of(TransactionReceipt receipt, ulong height) => new(
        receipt.Digest.ToString(), height, StatusOf(receipt.Status), receipt.Status.AbortReason, AbortedCommand(receipt.Status),
        new CostBody(receipt.Cost.Storage, receipt.Cost.Write, receipt.Cost.Other));

    public static BlockBody Of(Block block, IEnumerable<TransactionStatus?> statuses, IReadOnlyList<LedgerEvent>? events) => new(
        block.Header.Height, Hex(block.Header.ComputeHash()), Of(block.Header),
        [.. block.Transactions.Zip(statuses, Of)], events?.Select(Of).ToArray());

    /// <summary>Returns the proof with a readable copy of its statement. Verifiers use only <paramref name="bcs"/>.</summary>
    public static ProofBody Of(AvailabilityProof proof, byte[] bcs)
    {
        AvailabilityStatement statement = proof.Statement;
        return new ProofBody(
            statement.BlobId, JsonNamingPolicy.CamelCase.ConvertName(statement.Availability.ToString()), statement.CertifiedUntil?.Value,
            statement.IsPermanent, statement.Height, statement.Epoch.Value, Time(statement.Time),
            proof.Checkpoint.Header.Network.ToString(), bcs);
    }

    private static CommitteeBody Of(Committee committee, LedgerMachine machine) =>
        new(committee.Epoch.Value, [.. committee.Members.Select(member => Of(member, machine.FindNode(member.Node), machine))]);

    private static MemberBody Of(CommitteeMember member, StorageNode? node, LedgerMachine machine) => new(
        member.Node, node?.Name, node?.Url, member.Key.Bytes.ToArray(), [.. member.Shards.Select(static shard => shard.Value)],
        machine.StakeOf(member.Node), node is { NetworkKey.IsEmpty: false } ? node.NetworkKey.ToArray() : null);

    public static BlobObjectBody Of(BlobObject blob) => new(
        TypeOf(blob.GetType()), blob.Id, blob.Owner, blob.BlobId, blob.Size, blob.EncodingType.ToString(),
        blob.RegisteredEpoch.Value, blob.CertifiedEpoch?.Value,
        blob.Deletable,
        new BlobStorageBody(blob.Storage.Id, blob.Storage.Owner, blob.Storage.Start.Value, blob.Storage.End.Value, blob.Storage.Size),
        new(blob.Attributes?.Pairs ?? []));

    private static HeaderBody Of(BlockHeader header) => new(
        BlockHeader.FormatVersion, header.Network.ToString(), header.Height,
        Hex(header.Previous), Time(header.TimestampMs), header.TimestampMs,
        header.Epoch.Value, Hex(header.TransactionRoot), Hex(header.EventRoot), Hex(header.AvailabilityRoot), Hex(header.CommitteeHash),
        header.NextCommitteeHash is { } next ? Hex(next) : null);

    private static BlockTransactionBody Of(SignedTransaction signed, TransactionStatus? status) => new(
        signed.Digest.ToString(), signed.Transaction.Sender, signed.Transaction.Nonce, signed.Transaction.Expiry.Value,
        status is null ? null : StatusOf(status), status?.AbortReason,
        AbortedCommand(status), [.. signed.Transaction.Commands.Select(Of)]);

    private static string StatusOf(TransactionStatus status) => status.IsOk ? "ok" : "aborted";

    private static uint? AbortedCommand(TransactionStatus? status) => status is { IsOk: false } ? status.CommandIndex : null;

    private static string Hex(Bytes32 hash) => "0x" + hash;

    private static string Time(ulong milliseconds) => Time(DateTimeOffset.FromUnixTimeMilliseconds((long)milliseconds));

    private static string Time(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}
