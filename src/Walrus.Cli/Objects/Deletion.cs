using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;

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

    /// <summary>The blob's status on the storage nodes after the deletion, or null if they were not queried or did not agree.</summary>
    public BlobStatus? Status { get; init; }

    /// <summary>Deletes the objects and returns the outcome.</summary>
    public async Task<Deletion> CarryOutAsync(AccountSession session, RemainingCopies? remains, CancellationToken cancellationToken)
    {
        if (Objects.Count == 0 || Blob is not { } blob || remains is null)
            return await DeleteAsync(session, cancellationToken);
        BlobStatus? before = await remains.QueryAsync(blob, cancellationToken);
        Deletion done = await DeleteAsync(session, cancellationToken);
        return done.Refusal is null ? done with { Status = await remains.QueryAfterAsync(blob, before, cancellationToken) } : done;
    }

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

        json.WriteBoolean("noBlobFound", Objects.Count == 0);
        if (Refusal is not null)
            json.WriteString("error", Refusal);
        json.WriteBoolean("aborted", IsAborted);
        json.WriteEndObject();
    }

    private async Task<Deletion> DeleteAsync(AccountSession session, CancellationToken cancellationToken)
    {
        List<LedgerBlob> deleted = [];
        try
        {
            foreach (LedgerBlob[] some in Objects.Chunk(TransactionLimits.MaxCommands))
            {
                await session.SubmitAsync(some.Select(static blob => new DeleteBlob(blob.Id)), cancellationToken);
                deleted.AddRange(some);
            }

            return this;
        }
        catch (Exception ex) when (NetworkFailure.Explain(ex) is { } explained)
        {
            return this with { Objects = deleted, Refusal = $"{explained.Message} {explained.Next}" };
        }
    }
}
