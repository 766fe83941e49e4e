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
            DeletionTarget[] targets =
            [
                .. (parsed.GetValue(ids) ?? []).Select(DeletionTarget.OfId),
                .. (parsed.GetValue(files) ?? []).Select(path =>
                    DeletionTarget.OfFile(path, NetworkBlobId.ComputeAll(path, network.Info, console, cancellationToken))),
                .. (parsed.GetValue(blobs) ?? []).Select(static id => DeletionTarget.OfBlob(BlobId.Parse(id))),
                .. (parsed.GetValue(objects) ?? []).Select(static id => DeletionTarget.OfObject(ObjectId.Parse(id))),
            ];
            List<Deletion> found = await new DeletionSearch(session, network).FindAsync(targets, cancellationToken);
            bool agreed = parsed.Has(yes) || Confirm(console, found, network);
            using RemainingCopies? remains = agreed && !parsed.Has(noCheck) ? new RemainingCopies(network, console) : null;
            List<Deletion> done = agreed
                ? await new DeletionRun(session, remains).CarryOutAsync(found, cancellationToken)
                : [.. found.Select(static deletion => deletion with { IsAborted = true })];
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
            console.Error.WriteLine($"Error: {deletion.DescribeFailure().Visible()}");
        throw new CommandFailedException(failed[^1].DescribeFailure(), "`walrus list-blobs` shows the blobs of the account.");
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
