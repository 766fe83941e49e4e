using System.Collections.Immutable;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Gateway.Publishing;

namespace Walrus.Network.Tests.Gateway.Relaying;

/// <summary>A blob that its owner has registered, and that no node has yet.</summary>
/// <param name="Registered">The object on the ledger.</param>
/// <param name="IsDeletable">Whether the blob is deletable, in which case the relay needs its object id.</param>
internal sealed record RegisteredBlob(byte[] Contents, BlobId Id, ObjectId Registered, bool IsDeletable)
{
    /// <summary>The query string that identifies the blob to the relay.</summary>
    public string Query => $"blob_id={Id}{(IsDeletable ? $"&deletable_blob_object={Registered}" : "")}";

    /// <summary>Registers a blob on a network of ten shards.</summary>
    public static async Task<RegisteredBlob> RegisterAsync(TestPublisher owner, byte[] contents, bool isDeletable)
    {
        RedStuffParameters parameters = new(10);
        VerifiedBlobMetadata metadata = new BlobEncoder(parameters).ComputeMetadata(new MemoryBlobSource(contents));
        TransactionBuilder commands = new();
        commands.Add(new ReserveSpace((ulong)parameters.EncodedLength(contents.Length), 3), out ObjectArgument space);
        commands.Add(new RegisterBlob(
            space, metadata.BlobId, metadata.Metadata.ComputeRoot(), (ulong)contents.Length, (byte)EncodingType.RS2, isDeletable));
        ImmutableArray<ObjectId> created = (await owner.SubmitAsync(commands)).Created;
        return new RegisteredBlob(contents, metadata.BlobId, created[^1], isDeletable);
    }
}
