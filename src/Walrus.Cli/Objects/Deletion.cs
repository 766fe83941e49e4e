using System.Text.Json;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Objects;

/// <summary>An item that the user asked to delete, and the blob objects that it refers to.</summary>
/// <param name="Named">The kind of item: <c>blobId</c>, <c>file</c> or <c>objectId</c>.</param>
/// <param name="Name">The id or path that the user entered.</param>
/// <param name="Blob">The blob id, if it is known.</param>
/// <param name="Objects">The account's matching objects that can be deleted.</param>
/// <param name="Refusal">The reason why the item cannot be deleted, or null.</param>
internal sealed record Deletion(string Named, string Name, BlobId? Blob, IReadOnlyList<LedgerBlob> Objects, string? Refusal)
{
    /// <summary>Whether the user declined the confirmation.</summary>
    public bool IsAborted { get; init; }

    /// <summary>Whether the transaction got no answer, so that the item may be deleted despite its <see cref="Refusal"/>.</summary>
    public bool IsInDoubt { get; init; }

    /// <summary>Whether the search found nothing to delete. A failure shortens <see cref="Objects"/>, but does not change this.</summary>
    private bool IsNotFound { get; } = Objects.Count == 0;

    /// <summary>The blob's status on the storage nodes after the deletion, or null if they were not queried or did not agree.</summary>
    public BlobStatus? Status { get; init; }

    public string DescribeFailure() => $"'{Name}' {(IsInDoubt ? "may have been" : "was not")} deleted: {Refusal}";

    public void WriteJson(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteStartObject("blobIdentity");
        json.WriteString(Named, Name);
        if (Blob is { } blob && Named != "blobId")
            json.WriteString("blobId", blob.ToString());
        json.WriteEndObject();
        json.WritePropertyName("deletedBlobs");
        BlobObjects.WriteJson(json, IsAborted ? [] : Objects);
        if (Status is not null)
        {
            json.WritePropertyName("postDeletionStatus");
            BlobStatusJson.Write(json, Status);
        }

        json.WriteBoolean("noBlobFound", IsNotFound);
        if (Refusal is not null)
            json.WriteString("error", Refusal);
        if (IsInDoubt)
            json.WriteBoolean("inDoubt", true);
        json.WriteBoolean("aborted", IsAborted);
        json.WriteEndObject();
    }
}
