using System.CommandLine;
using Walrus.Cli.Blobs;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Objects;

/// <summary><c>walrus delete</c>: deletes an account's blobs before they expire.</summary>
internal static class DeleteCommand
{
    public static Command Create(CommandConsole console)
    {
        Argument<string[]> ids = new Argument<string[]>("IDS")
        {
            Description = "Ids of blobs or of blob objects.",
            Arity = ArgumentArity.ZeroOrMore,
        }.AcceptBlobOrObjectId();
        Option<string[]> files = List("--files", "--file", "FILE", "Delete the blobs with the content of these files.");
        Option<string[]> blobs = List("--blob-ids", "--blob-id", "ID", "Delete the blobs with these ids.").AcceptBlobIds();
        Option<string[]> objects = List("--object-ids", "--object-id", "ID", "Delete these blob objects.").AcceptObjectIds();
        Option<string> yes = SharedOptions.Yes();
        Option<string> noCheck = Flag.Create("--no-status-check", "Do not ask the storage nodes for the status of deleted blobs.");
        Command command = new("delete", "Deletes blobs that the account owns.") { ids, files, blobs, objects, yes, noCheck };
        command.Validators.Add(result =>
        {
            if (result.GetResult(ids) is not { Tokens.Count: > 0 } && new[] { files, blobs, objects }.All(IsAbsent))
                result.AddError($"Specify what to delete: ids, {blobs.Name}, {objects.Name} or {files.Name}.");

            bool IsAbsent(Option option) => result.GetResult(option) is null;
        });
        return command.Signs(console, async (session, parsed, cancellationToken) =>
        {
            NetworkDetails network = await session.Gateway.Ledger.GetDetailsAsync(cancellationToken);
            DeletionSearch search = new(session, network, console);
            List<Deletion> found = [];
            foreach (string id in parsed.GetValue(ids) ?? [])
                found.Add(await search.FindAsync(id, cancellationToken));
            foreach (string path in parsed.GetValue(files) ?? [])
                found.Add(await search.FindFileAsync(path, cancellationToken));
            foreach (string blob in parsed.GetValue(blobs) ?? [])
                found.Add(await search.FindBlobAsync(BlobId.Parse(blob), cancellationToken));
            foreach (string id in parsed.GetValue(objects) ?? [])
                found.Add(await search.FindObjectAsync(ObjectId.Parse(id), cancellationToken));
            bool agreed = parsed.Has(yes) || Confirm(console, found, network);
            using RemainingCopies? remains = agreed && !parsed.Has(noCheck) ? new RemainingCopies(network, console) : null;
            List<Deletion> done = [];
            foreach (Deletion deletion in found)
                done.Add(agreed ? await deletion.CarryOutAsync(session, remains, cancellationToken) : deletion with { IsAborted = true });
            return Report(console, done, parsed.WantsJson());
        });
    }

    private static Option<string[]> List(string name, string singular, string help, string description) =>
        new(name, singular)
        {
            Description = description,
            HelpName = help,
            AllowMultipleArgumentsPerToken = true,
            Arity = ArgumentArity.OneOrMore,
        };

    private static bool Confirm(CommandConsole console, List<Deletion> found, NetworkDetails network)
    {
        LedgerBlob[] objects = [.. found.SelectMany(static deletion => deletion.Objects)];
        return objects.Length == 0 || console.ConfirmLoss("Delete", objects, network);
    }

    /// <summary>Returns the report if every deletion succeeded.</summary>
    /// <exception cref="CommandFailedException">A deletion failed. The successful deletions are printed first.</exception>
    private static Report Report(CommandConsole console, List<Deletion> done, bool asJson)
    {
        Report report = new(output => WriteText(output, done), json =>
        {
            json.WriteStartArray();
            foreach (Deletion deletion in done)
                deletion.WriteJson(json);
            json.WriteEndArray();
        });
        Deletion[] failed = [.. done.Where(static deletion => deletion.Refusal is not null)];
        if (failed.Length == 0)
            return report;
        if (asJson || failed.Length < done.Count)
            console.Write(report, asJson);
        foreach (Deletion deletion in failed[..^1])
            console.Error.WriteLine($"Error: '{deletion.Name.Visible()}' was not deleted: {deletion.Refusal!.Visible()}");
        throw new CommandFailedException(
            $"'{failed[^1].Name}' was not deleted: {failed[^1].Refusal}", "`walrus list-blobs` shows the blobs of the account.");
    }

    private static void WriteText(TextWriter output, List<Deletion> done)
    {
        foreach (Deletion deletion in done.Where(static deletion => deletion.Refusal is null))
        {
            output.WriteLine(deletion.IsAborted ? $"kept     {deletion.Name.Visible()}" : $"deleted  {deletion.Name.Visible()}");
            if (RemainingCopies.IsStored(deletion.Status))
                output.WriteLine("         The network still stores the blob, because other blob objects have the same content.");
        }
    }
}

/// <summary>Finds the blob objects that the user wants to delete.</summary>
internal sealed class DeletionSearch(AccountSession session, NetworkDetails network, CommandConsole console)
{
    /// <summary>Finds all objects of a blob, or a single object, depending on the kind of id.</summary>
    public Task<Deletion> FindAsync(string id, CancellationToken cancellationToken) => BlobId.TryParse(id, out BlobId blob)
        ? FindBlobAsync(blob, cancellationToken)
        : FindObjectAsync(ObjectId.Parse(id), cancellationToken);

    /// <summary>Finds all blob objects that have a file's content, in either encoding.</summary>
    public Task<Deletion> FindFileAsync(string path, CancellationToken cancellationToken) =>
        FindBlobAsync("file", path, NetworkBlobId.ComputeAll(path, network.Info, console, cancellationToken), cancellationToken);

    /// <summary>Finds all objects of a blob.</summary>
    public Task<Deletion> FindBlobAsync(BlobId blob, CancellationToken cancellationToken) =>
        FindBlobAsync("blobId", blob.ToString(), [blob], cancellationToken);

    /// <summary>Finds a single blob object.</summary>
    public async Task<Deletion> FindObjectAsync(ObjectId id, CancellationToken cancellationToken)
    {
        LedgerBlob? found = await session.Gateway.Ledger.FindBlobAsync(id, cancellationToken);
        return Create("objectId", id.ToString(), found?.BlobId, found is null ? [] : [found], "There is no such blob object.");
    }

    private async Task<Deletion> FindBlobAsync(string named, string name, BlobId[] ids, CancellationToken cancellationToken)
    {
        List<LedgerBlob> owned = [];
        foreach (BlobId id in ids)
        {
            await foreach (LedgerBlob found in session.Owned.GetBlobsAsync(id, cancellationToken))
                owned.Add(found);
        }

        BlobId blob = owned is [var first, ..] ? first.BlobId : ids[0];
        return Create(named, name, blob, owned, "The account owns no blob object with this blob id.");
    }

    private Deletion Create(string named, string name, BlobId? blob, List<LedgerBlob> found, string missing)
    {
        LedgerBlob[] deletable = [.. found.Where(item => item.Deletable && !item.IsOver(network))];
        string? refusal = deletable.Length > 0 ? null
            : found.Count == 0 ? missing
            : found.All(item => item.IsOver(network)) ? "It has expired."
            : "It was stored as permanent, and stays until it expires.";
        return new Deletion(named, name, blob, deletable, refusal);
    }
}
