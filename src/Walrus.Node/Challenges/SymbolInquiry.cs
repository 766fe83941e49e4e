using System.Buffers;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Storage;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Challenges;

/// <summary>What a member concludes about another member's shard.</summary>
internal enum ShardVerdict
{
    Accepted,

    Wrong,

    /// <summary>The shard's node does not respond, which counts as wrong near the end of the challenge.</summary>
    Silent,

    /// <summary>The member has not finished its own checks, which never counts against the shard.</summary>
    Undecided,
}

/// <summary>Judges other shards' symbols of column blobs, during one pass over the committee (compact 3).</summary>
/// <param name="store">The member's own store, from which each blob's metadata is read once.</param>
/// <param name="recovery">Decides whether a shard may lack a blob.</param>
/// <param name="deadline">Completes when the pass must stop waiting for <paramref name="recovery"/>.</param>
internal sealed class SymbolInquiry(ISliverStore store, RecoveryChecks recovery, Task deadline)
{
    private readonly ConcurrentDictionary<BlobId, Lazy<Task<ColumnRoots?>>> _roots = new();

    public async Task<ShardVerdict> JudgeAsync(CompactQuestion? question, ShardAnswers theirs)
    {
        if (question is null)
            return theirs.Compact is null ? ShardVerdict.Accepted : ShardVerdict.Wrong;
        if (theirs.Compact is null)
            return ShardVerdict.Wrong;

        Dictionary<BlobId, ColumnRoots?> roots = [];
        foreach (SymbolPick pick in question.PicksOf(theirs.Shard))
            roots[pick.Blob] = await _roots.GetOrAdd(pick.Blob, blob => new(() => ReadRootsAsync(blob, question.Parameters))).Value;
        CompactFinding finding = question.Judge(theirs.Shard, theirs.Compact, blob => roots[blob]);
        return finding.IsWrong ? ShardVerdict.Wrong : await JudgeAbsenceAsync(finding.Absent);
    }

    private async Task<ShardVerdict> JudgeAbsenceAsync(ImmutableArray<BlobId> absent)
    {
        // One recoverable blob is enough, so a node that has lost everything causes few checks.
        if (absent.Any(recovery.IsKnownToBeRecoverable))
            return ShardVerdict.Wrong;
        ShardVerdict verdict = ShardVerdict.Accepted;
        foreach (BlobId blob in absent)
        {
            Task<bool?> check = recovery.CheckAsync(blob);
            if (await Task.WhenAny(check, deadline) != check)
                return ShardVerdict.Undecided;
            bool? isRecoverable = await check;
            if (isRecoverable == true)
                return ShardVerdict.Wrong;
            if (isRecoverable is null)
                verdict = ShardVerdict.Undecided;
        }

        return verdict;
    }

    private async Task<ColumnRoots?> ReadRootsAsync(BlobId blob, RedStuffParameters parameters)
    {
        try
        {
            using IMemoryOwner<byte>? held = await store.ReadMetadataAsync(blob);
            return held is null
                ? null
                : new ColumnRoots(VerifiedBlobMetadata.Verify(blob, BcsFormat.FromBytes<BlobMetadata>(held.Memory.Span), parameters));
        }
        catch (Exception ex) when (ex is StorageException or IOException or ProtocolException)
        {
            // A member that cannot read a blob's metadata abstains on that blob, and still judges the others.
            return null;
        }
    }
}
