using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger;

namespace Walrus.Dashboard.Views;

/// <summary>The ledger's information about a blob.</summary>
/// <param name="Id">The blob id.</param>
/// <param name="Level">The severity of the blob's state.</param>
/// <param name="State">A description of the blob's state.</param>
/// <param name="Size">The unencoded size in bytes, or null if no remaining object records it.</param>
/// <param name="Encoded">The encoded size in bytes.</param>
/// <param name="Registered">The registration epoch of the oldest remaining object.</param>
/// <param name="Certified">The epoch since which the blob has been continuously certified, or null if it is not certified.</param>
/// <param name="Ends">The epoch at which the blob expires, or null if it no longer exists.</param>
public sealed record BlobView(
    BlobId Id, Level Level, string State, ulong? Size, ulong? Encoded, uint? Registered, uint? Certified, uint? Ends)
{
    /// <summary>The name and type that <see cref="Named"/> gives the blob.</summary>
    public FileLabel Label => Named?.Label ?? new(Name: null, Type: null);

    internal BlobNames Names { get; init; } = BlobNames.None;

    /// <summary>The object under whose name the blob is shown. It is the original, unless the viewer has asked for another.</summary>
    internal NamedCopy? Named { get; init; }

    /// <summary>The address of the blob's page, under the same name.</summary>
    internal string Link => Named != Names.Original && Named?.Object is { } other ? $"blobs/{Id}?object={other}" : $"blobs/{Id}";

    internal EncodingType Encoding { get; init; } = EncodingType.RS2;

    /// <summary>Whether the blob can be read.</summary>
    public bool IsReadable => Certified is not null;

    /// <summary>Looks up a blob, and returns null if the ledger has no record of it. Call this under the replica's lock.</summary>
    internal static BlobView? Find(LedgerMachine machine, BlobId id)
    {
        ArgumentNullException.ThrowIfNull(machine);
        if (machine.FindBlob(id) is not { } info)
            return null;
        bool isCertified = machine.IsCertified(id);
        (Level level, string state) = info switch
        {
            { Invalid: not null } => (Level.Alarm, "Invalid: the blob was encoded incorrectly and cannot be read."),
            { EncodingType: EncodingType.Compact } when isCertified =>
                (Level.Good, "Certified: every node has stored its part of this compact blob."),
            { EncodingType: EncodingType.Balanced } when isCertified =>
                (Level.Good, "Certified: enough nodes have stored their part of this balanced blob."),
            _ when isCertified => (Level.Good, "Certified: a quorum of the nodes has stored it."),
            _ when machine.IsRegistered(id) => (Level.Notice, "Pending: the blob is paid for, but not certified yet."),
            _ => (Level.Unknown, "Expired, or blocked by a deny list."),
        };
        ulong? size = machine.RegistrationsOf(id, limit: 1) is [var registration] ? registration.Size : null;
        BlobNames names = BlobNames.Of(machine, info);
        IEnumerable<Epoch> registered = info.Objects.Values.Select(static item => item.RegisteredEpoch);
        return new BlobView(
            id, level, state, size,
            size is { } bytes ? machine.State.Rules.EncodedSize(info.EncodingType, bytes) : null,
            registered.Any() ? registered.Min().Value : info.InitialCertifiedEpoch?.Value,
            isCertified ? info.InitialCertifiedEpoch?.Value : null,
            machine.FindEnd(id)?.Value)
        {
            Encoding = info.EncodingType,
            Names = names,
            Named = names.Original,
        };
    }

    /// <summary>Returns the most recently certified blobs, newest first. Call this under the replica's lock.</summary>
    internal static ImmutableArray<BlobView> Newest(LedgerMachine machine, int most)
    {
        ArgumentNullException.ThrowIfNull(machine);
        return [.. machine.NewestBlobs(most).Select(id => Find(machine, id)).OfType<BlobView>()];
    }
}
