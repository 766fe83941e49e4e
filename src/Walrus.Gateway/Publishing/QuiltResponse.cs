using System.Text.Json;
using Walrus.Client.Json;
using Walrus.Core.Quilts;
using Walrus.Ledger.Blobs;

namespace Walrus.Gateway.Publishing;

/// <summary>The response to storing a quilt: the outcome for its blob and the position of each file (HTTP API 5.2).</summary>
internal static class QuiltResponse
{
    /// <summary>The attributes that mark a blob object as a quilt (data plane 13).</summary>
    public static BlobAttributes Attributes { get; } = BlobAttributes.Empty.With("_walrusBlobType", "quilt");

    /// <summary>Writes the response, listing only the files that this client stored.</summary>
    public static void Write(Utf8JsonWriter json, PublishOutcome outcome, IEnumerable<QuiltPatch> files) =>
        ApiJson.Write(json, new QuiltStoreResultBody(PublishOutcomeJson.ToBody(outcome), StoredPatchBody.Of(outcome.BlobId, files)));
}
