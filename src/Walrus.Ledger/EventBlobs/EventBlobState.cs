using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.State;

namespace Walrus.Ledger.EventBlobs;

/// <summary>An event blob and its end position in the event stream.</summary>
/// <param name="BlobId">The blob.</param>
/// <param name="Checkpoint">The checkpoint at which the blob ends.</param>
internal readonly record struct EventBlob(BlobId BlobId, ulong Checkpoint) : IComparable<EventBlob>
{
    /// <inheritdoc/>
    public int CompareTo(EventBlob other) =>
        BlobId.CompareTo(other.BlobId) is not 0 and int order ? order : Checkpoint.CompareTo(other.Checkpoint);

    internal void Write(BcsWriter writer)
    {
        writer.Value(BlobId);
        writer.U64(Checkpoint);
    }

    internal static EventBlob Read(ref BcsReader reader) => new(BlobId.Read(ref reader), reader.U64());

    /// <summary>Whether <paramref name="left"/> sorts before the right operand.</summary>
    public static bool operator <(EventBlob left, EventBlob right) => left.CompareTo(right) < 0;

    /// <summary>Whether <paramref name="left"/> sorts after the right operand.</summary>
    public static bool operator >(EventBlob left, EventBlob right) => left.CompareTo(right) > 0;

    /// <summary>Whether <paramref name="left"/> sorts before the right operand or is equal to it.</summary>
    public static bool operator <=(EventBlob left, EventBlob right) => left.CompareTo(right) <= 0;

    /// <summary>Whether <paramref name="left"/> sorts after the right operand or is equal to it.</summary>
    public static bool operator >=(EventBlob left, EventBlob right) => left.CompareTo(right) >= 0;
}

/// <summary>An immutable record of how much of the event stream has been stored on the network.</summary>
/// <param name="Latest">The most recently certified event blob.</param>
/// <param name="Candidates">The attesting weight of each blob that has been attested in this epoch but is not certified yet.</param>
/// <param name="UnpaidBytes">The encoded bytes that event blobs used in this epoch. They may exceed the network's capacity.</param>
internal sealed record EventBlobState(EventBlob? Latest, ImmutableSortedDictionary<EventBlob, int> Candidates, ulong UnpaidBytes)
{
    internal static readonly EventBlobState Initial = new(null, ImmutableSortedDictionary<EventBlob, int>.Empty, 0);

    /// <summary>Returns the state for a new epoch, which keeps the latest certified blob and drops all candidates.</summary>
    internal EventBlobState InNewEpoch() => Initial with { Latest = Latest };

    internal void Write(BcsWriter writer)
    {
        writer.Option(Latest, static (w, latest) => latest.Write(w));
        writer.Vector(Candidates, static (w, candidate) =>
        {
            candidate.Key.Write(w);
            w.U16((ushort)candidate.Value);
        });
        writer.U64(UnpaidBytes);
    }

    internal static EventBlobState Read(ref BcsReader reader)
    {
        EventBlob? latest = reader.Option(static (ref BcsReader r) => EventBlob.Read(ref r));
        KeyValuePair<EventBlob, int>[] candidates = reader.Vector(
            static (ref BcsReader r) => KeyValuePair.Create(EventBlob.Read(ref r), (int)r.U16()));
        return new EventBlobState(latest, candidates.ToMap(), reader.U64());
    }
}
