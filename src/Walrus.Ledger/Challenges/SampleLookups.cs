using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Challenges;

/// <summary>The lookups with which a rule finds a round's blobs. They see the changes of every layer.</summary>
internal static class SampleLookups
{
    /// <summary>All certified blobs in a window, and perhaps other blobs in it, in no order.</summary>
    public static IEnumerable<BlobId> CertifiedWithin(this LedgerState state, ChallengeWindow window) =>
        state.Blobs.Unordered().Select(static entry => entry.Key).Where(blob => window.Contains(blob.Bytes));

    /// <summary>The shared blob that wraps a blob object, or null.</summary>
    public static ObjectId? FindShared(this LedgerState state, ObjectId wrapped) =>
        state.Objects.Unordered().Select(static entry => entry.Value).OfType<SharedBlob>()
            .FirstOrDefault(shared => shared.Blob.Id == wrapped)?.Id;
}
