using System.CommandLine;
using Walrus.Cli.Blobs;
using Walrus.Cli.Options;
using Walrus.Client.Collections;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Evm.Contracts;
using Walrus.Ledger.Evm;

namespace Walrus.Cli.Evm;

/// <summary>A blob to pay for. If <c>File</c> is null, the blob's content is read from the network.</summary>
internal sealed record ChosenBlob(BlobId Id, long Size, string? File);

/// <summary>The blobs of an order or an endowment.</summary>
internal sealed record ChosenBlobs(ChosenBlob[] Blobs, RootContents Contents)
{
    public Bytes32 Root => new BlobTree(Blobs.Select(static blob => blob.Id)).Root;

    public IEnumerable<long> Sizes => Blobs.Select(static blob => blob.Size);
}

/// <summary>The arguments that select blobs, which are either files and ids or one collection.</summary>
internal sealed class BlobChoice
{
    private readonly Argument<string[]> _files = new Argument<string[]>("FILE") { Description = "Files, one blob each." }.AcceptFile();
    private readonly Option<string[]> _ids = new Option<string[]>("--blob-id")
    { Description = "A blob that the network has; may be repeated.", HelpName = "ID" }.AcceptBlobIds();
    private readonly Option<string> _collection = new Option<string>("--collection")
    { Description = "A published collection, instead of files and blobs.", HelpName = "ID" }.AcceptBlobId();

    public BlobChoice(Command command)
    {
        command.Arguments.Add(_files);
        command.Options.Add(_ids);
        command.Options.Add(_collection);
    }

    public async Task<ChosenBlobs> ReadAsync(EvmSession session, WalrusClient walrus, ParseResult parsed)
    {
        (string[] files, string[] ids) = (parsed.GetValue(_files) ?? [], parsed.GetValue(_ids) ?? []);
        if (files.Length + ids.Length > 0 == parsed.GetValue(_collection) is not null)
            throw new CommandFailedException("Name files or blobs, or else one collection.", "Nothing was spent.");
        if (parsed.GetValue(_collection) is { } collection)
            return await ReadCollectionAsync(session, walrus, BlobId.Parse(collection));
        if (files.Concat(ids).Distinct().Count() is > RootContents.MaxListed and var count)
            throw new CommandFailedException(
                $"One transaction can list at most {RootContents.MaxListed} blobs, not {count}.",
                "Nothing was spent. Split them, or publish them and use --collection.");

        LedgerInfo network = await session.Gateway.Ledger.GetInfoAsync(session.Cancellation);
        List<ChosenBlob> blobs = [.. files.Select(file =>
            new ChosenBlob(NetworkBlobId.Compute(file, network, session.Console, session.Cancellation), new FileInfo(file).Length, file))];
        await RequireFullAsync(session, walrus, ids.Select(BlobId.Parse));
        foreach (BlobId id in ids.Select(BlobId.Parse))
            blobs.Add(new ChosenBlob(id, await MeasureAsync(session, walrus, id), File: null));
        ChosenBlob[] distinct = [.. blobs.DistinctBy(static blob => blob.Id)];
        return new ChosenBlobs(distinct, new RootContents([.. distinct.Select(static blob => blob.Id)], IsCollection: false));
    }

    /// <summary>Refuses compact and balanced blobs, because deployed light clients assume the full encoding.</summary>
    private static async Task RequireFullAsync(EvmSession session, WalrusClient walrus, IEnumerable<BlobId> blobs)
    {
        if (await walrus.Collections.FindColumnBlobAsync(blobs, session.Cancellation) is { } found)
            throw new CommandFailedException(
                $"The blob {found.BlobId} is {found.GetEncoding().ToName()}, and contracts support only full blobs.",
                "Nothing was spent. Store or publish it again with --encoding full.");
    }

    private static async Task<long> MeasureAsync(EvmSession session, WalrusClient walrus, BlobId id)
    {
        await using Stream blob = await walrus.OpenReadAsync(id, session.Cancellation);
        return blob.Length;
    }

    private static async Task<ChosenBlobs> ReadCollectionAsync(EvmSession session, WalrusClient walrus, BlobId id)
    {
        if (await MeasureAsync(session, walrus, id) > ManifestRoot.MaxBytes)
            throw new CommandFailedException($"The blob {id} is not a collection.", "Use --blob-id for it.");
        byte[] root = await walrus.ReadAllBytesAsync(id, session.Cancellation);
        try
        {
            IEnumerable<ChosenBlob> listed = ManifestRoot.Parse(root).Blobs.Select(static blob => new ChosenBlob(blob.Id, blob.Size, null));
            ChosenBlob[] blobs = [new ChosenBlob(id, root.Length, null), .. listed];
            if (blobs.Length > BlobTree.MaxBlobs)
                throw new CommandFailedException(
                    $"One proof covers at most {BlobTree.MaxBlobs} blobs, not {blobs.Length}.", "Nothing was spent. Split the collection.");
            await RequireFullAsync(session, walrus, blobs.Select(static blob => blob.Id));
            return new ChosenBlobs(blobs, new RootContents([id], IsCollection: true));
        }
        catch (InvalidManifestException exception)
        {
            throw new CommandFailedException(exception.Message, "Check the id, or use --blob-id.");
        }
    }
}
