using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger;
using Walrus.Ledger.Blobs;

namespace Walrus.Dashboard.Views;

/// <summary>A blob as the ledger knows it.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Level">How it is.</param>
/// <param name="State">The same in a sentence.</param>
/// <param name="Size">Unencoded bytes; null when no object of it is left that tells.</param>
/// <param name="Encoded">Bytes once encoded.</param>
/// <param name="Registered">First epoch of the oldest object that is left.</param>
/// <param name="Certified">Since when the network holds it without a gap; null while it is not certified.</param>
/// <param name="Ends">First epoch without it; null when it is gone.</param>
public sealed record BlobView(
    BlobId Id, Level Level, string State, ulong? Size, ulong? Encoded, uint? Registered, uint? Certified, uint? Ends)
{
    /// <summary>The original file, as the blob's attributes describe it.</summary>
    public FileLabel Label { get; init; } = new(Name: null, Type: null);

    /// <summary>Whether it can be read.</summary>
    public bool IsReadable => Certified is not null;

    /// <summary>Looks a blob up; null when the ledger knows nothing of it. Called under the replica's lock.</summary>
    public static BlobView? Find(LedgerMachine machine, BlobId id)
    {
        ArgumentNullException.ThrowIfNull(machine);
        if (machine.FindBlob(id) is not { } info)
            return null;
        bool isCertified = machine.IsCertified(id);
        (Level level, string state) = info switch
        {
            { Invalid: not null } => (Level.Alarm, "Invalid: the blob was encoded incorrectly and cannot be read."),
            _ when isCertified => (Level.Good, "Certified: a quorum of the nodes has stored it."),
            _ when machine.IsRegistered(id) => (Level.Notice, "Pending: the blob is paid for, but not certified yet."),
            _ => (Level.Unknown, "Expired, or blocked by a deny list."),
        };
        (ulong Size, BlobAttributes? Attributes)[] objects = [.. machine.RegistrationsOf(id, limit: 16)];
        ulong? size = objects.Length > 0 ? objects[0].Size : null;
        IEnumerable<Epoch> registered = info.Objects.Values.Select(static item => item.RegisteredEpoch);
        return new BlobView(
            id, level, state, size,
            size is { } bytes ? (ulong)new RedStuffParameters(machine.Genesis.Shards).EncodedLength((long)bytes) : null,
            registered.Any() ? registered.Min().Value : info.InitialCertifiedEpoch?.Value,
            isCertified ? info.InitialCertifiedEpoch?.Value : null,
            machine.FindEnd(id)?.Value)
        {
            Label = FileLabel.Of(objects.Select(static item => item.Attributes)),
        };
    }

    /// <summary>The blobs that were certified last, newest first. Called under the replica's lock.</summary>
    public static ImmutableArray<BlobView> Newest(LedgerMachine machine, int most)
    {
        ArgumentNullException.ThrowIfNull(machine);
        return [.. machine.NewestBlobs(most).Select(id => Find(machine, id)).OfType<BlobView>()];
    }
}
