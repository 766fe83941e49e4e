using Walrus.S3.Access;

namespace Walrus.S3.Protocol.Requests;

/// <summary>The body of a DeleteObjects request.</summary>
internal sealed record Deletions(Deletion[] Entries, bool IsQuiet);

/// <summary>A key or version to delete. After authorization, it has either a permit or an error.</summary>
internal sealed record Deletion(string Key, string? Version, string? ETag)
{
    public Permit? Permit { get; init; }

    /// <summary>Why the entry is not deleted. A lock, undo or a condition can still refuse an entry that has a permit.</summary>
    public S3Exception? Refusal { get; init; }

    /// <summary>Whether the transaction that handled the entry has been committed.</summary>
    public bool IsCommitted { get; init; }
}
