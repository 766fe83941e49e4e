using System.CommandLine;
using System.Text.Json;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Cli.Storing;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Sdk;

namespace Walrus.Cli.Publishing;

/// <summary><c>walrus download</c> and <c>walrus collection</c>: operate on a whole published folder.</summary>
internal static class CollectionCommand
{
    public static Command Create(CommandConsole console) => new("collection", "Lists, checks, extends and deletes published folders.")
    {
        CreateList(console), CreateStatus(console), CreateFiles(console), CreateBlobs(console),
        CreateExtend(console), CreateDelete(console),
    };

    public static Command CreateDownload(CommandConsole console)
    {
        Argument<string> id = Id();
        Argument<string> folder = new("DIR") { Description = "The folder to save it in. Run again to resume." };
        Command command = new("download", "Saves a collection in a folder, and verifies every byte.") { id, folder };
        return new ClientOptions(AccountUse.Reads).Runs(command, console, async (session, parsed, cancellationToken) =>
        {
            WalrusCollection collection = await session.Walrus.Collections.OpenAsync(IdOf(parsed, id), cancellationToken);
            using TransferLine line = new(console, "Downloading");
            LimitedWarnings warnings = new(console);
            long fetched = await collection.DownloadAsync(parsed.GetValue(folder)!, line, warnings.Add, cancellationToken);
            return new Report(
                new FieldReport().Add("folder", parsed.GetValue(folder))
                    .Add("verified", $"{HumanText.Count(collection.FileCount, "file")} ({HumanText.Size(collection.Size)})")
                    .Add("downloaded", HumanText.Size(fetched)).WriteText,
                new FieldReport().Add("collectionId", collection.Id.ToString()).Add("out", parsed.GetValue(folder))
                    .Add("files", collection.FileCount).Add("size", collection.Size).Add("downloadedBytes", fetched).WriteJson);
        });
    }

    /// <summary>Creates a report that writes the rows as a table or as a JSON array.</summary>
    public static Report Rows<T>(IReadOnlyList<T> rows, string[] header, Func<T, string[]> cells, Func<T, FieldReport> fields) => new(
        output =>
        {
            TextTable table = new(header);
            foreach (T row in rows)
                table.Add(cells(row));
            table.WriteTo(output);
        },
        json => WriteArray(json, rows, row => fields(row).WriteJson(json)));

    private static void WriteArray<T>(Utf8JsonWriter json, IEnumerable<T> items, Action<T> write)
    {
        json.WriteStartArray();
        foreach (T item in items)
            write(item);
        json.WriteEndArray();
    }

    private static Argument<string> Id() => new Argument<string>("ID") { Description = "The collection's id." }.AcceptBlobId();

    private static BlobId IdOf(ParseResult parsed, Argument<string> id) => BlobId.Parse(parsed.GetValue(id)!);

    private static Command CreateList(CommandConsole console) => new ClientOptions(AccountUse.Signs).Runs(
        new Command("list", "Lists the collections that the account owns or has kept, and when they end."), console,
        async (session, _, cancellationToken) =>
        {
            List<InventoryEntry> entries = await session.Walrus.Collections.Inventory.ListAsync(
                reason => console.Error.WriteLine($"Warning: the list may be incomplete. {reason}"), cancellationToken);
            EpochCalendar calendar = await session.GetCalendarAsync(cancellationToken);
            foreach (InventoryEntry entry in entries)
                LifetimeFields.WarnIfUnchecked(console, entry.Id, entry.Lifespan);
            return Rows<InventoryEntry>(
                [.. entries.OrderBy(static entry => entry.Lifespan?.End)],
                ["COLLECTION ID", "STORED UNTIL", "NAME"],
                entry => [entry.Id.ToString(), LifetimeFields.Describe(entry.Lifespan, calendar), LabelOf(entry)],
                entry => new FieldReport()
                    .Add("collectionId", entry.Id.ToString())
                    .AddLifespanJson(entry.Lifespan, calendar)
                    .Add("name", entry.Name)
                    .Add("ownership", entry.IsUnverified ? "unverified" : null));
        });

    private static string LabelOf(InventoryEntry entry) => entry.IsUnverified ? $"(unverified) {entry.Name}" : entry.Name ?? "";

    private static Command CreateStatus(CommandConsole console)
    {
        Argument<string> id = Id();
        Command command = new("status", "Shows a collection's lifetime. Checks that enough nodes list its blobs, not their disks.") { id };
        ClientOptions client = new(AccountUse.Reads);
        return client.Runs(command, console, async (session, parsed, cancellationToken) =>
        {
            CollectionStatus status = await session.Walrus.Collections.GetStatusAsync(IdOf(parsed, id), cancellationToken);
            Report report = ReportStatus(console, IdOf(parsed, id), status);
            if (client.HasGenesis(parsed))
            {
                console.Error.WriteLine(
                    "The proofs show that each blob is certified and paid for, not that the nodes still have it. "
                    + "That, and any funds, are the gateway's word. `walrus download --genesis` verifies every byte.");
            }

            return report;
        });
    }

    private static Report ReportStatus(CommandConsole console, BlobId id, CollectionStatus status)
    {
        if (status.MissingBlobs > 0)
        {
            throw new CommandFailedException(
                $"Collection {id} is incomplete: {status.MissingBlobs} of its {status.Blobs} blobs have expired or were deleted.",
                "Publish it again.");
        }

        if (status.UnreadableBlobs > 0)
        {
            throw new CommandFailedException(
                $"Collection {id} is paid for, but {status.UnreadableBlobs} of its {status.Blobs} blobs cannot be read.",
                "`walrus health` shows which storage nodes are down. If none is, publish it again.");
        }

        if (status.Kept is { IsRunningLow: true } kept)
            console.Error.WriteLine($"Warning: the funds run out on {HumanText.Time(kept.Until)}. To add more: walrus keep {id} --for 1y");
        string kind = status.IsPermanent ? "permanent" : "deletable";
        return new Report(
            new FieldReport().Add("id", id.ToString()).Add("blobs", status.Blobs).Add("kind", kind).AddLifetime(status).WriteText,
            new FieldReport().Add("id", id.ToString()).Add("kind", kind).AddLifetimeJson(status).WriteJson);
    }

    private static Command CreateFiles(CommandConsole console)
    {
        Argument<string> id = Id();
        Command command = new("files", "Lists the files of a collection.") { id };
        return new ClientOptions(AccountUse.Reads).Runs(command, console, async (session, parsed, cancellationToken) =>
        {
            WalrusCollection collection = await session.Walrus.Collections.OpenAsync(IdOf(parsed, id), cancellationToken);
            return Rows(
                await collection.ListAsync(cancellationToken).ToListAsync(cancellationToken),
                ["SIZE", "TYPE", "PATH"],
                static file => [HumanText.Size(file.Size), file.ContentType, file.Path],
                static file => new FieldReport().Add("path", file.Path).Add("size", file.Size)
                    .Add("contentType", file.ContentType).Add("sha256", file.Sha256));
        });
    }

    private static Command CreateBlobs(CommandConsole console)
    {
        Argument<string> id = Id();
        Command command = new("blobs", "Lists the ids of a collection's blobs, its root last.") { id };
        return new ClientOptions(AccountUse.Reads).Runs(command, console, async (session, parsed, cancellationToken) =>
        {
            WalrusCollection collection = await session.Walrus.Collections.OpenAsync(IdOf(parsed, id), cancellationToken);
            string[] blobs = [.. collection.Blobs.Select(static blob => blob.ToString())];
            return new Report(output => Array.ForEach(blobs, output.WriteLine), json => WriteArray(json, blobs, json.WriteStringValue));
        });
    }

    private static Command CreateExtend(CommandConsole console)
    {
        Argument<string> id = Id();
        Lifetime lifetime = new();
        Command command = new("extend", "Extends every blob of the account's collection that would end before the new lifetime.") { id };
        lifetime.AddTo(command);
        return new ClientOptions(AccountUse.Signs).Runs(command, console, async (session, parsed, cancellationToken) =>
        {
            NetworkDetails network = await session.Gateway.Ledger.GetDetailsAsync(cancellationToken);
            Epoch end = network.Info.Epoch.Plus(lifetime.EpochsFrom(parsed, network));
            CollectionStatus status = await session.Walrus.Collections.ExtendAsync(IdOf(parsed, id), end, cancellationToken);
            return ReportStatus(console, IdOf(parsed, id), status);
        });
    }

    private static Command CreateDelete(CommandConsole console)
    {
        Argument<string> id = Id();
        Option<string> yes = SharedOptions.Yes();
        Command command = new("delete", "Deletes a collection, but not what the account's other collections share.") { id, yes };
        return new ClientOptions(AccountUse.Signs).Runs(command, console, async (session, parsed, cancellationToken) =>
        {
            if (!parsed.Has(yes) && !console.Ask($"Delete collection {IdOf(parsed, id)}?"))
                throw new CommandFailedException("Cancelled.", "Nothing was deleted.");
            LimitedWarnings warnings = new(console);
            DeletedCollection deleted =
                await session.Walrus.Collections.DeleteAndReportAsync(IdOf(parsed, id), warnings.Add, cancellationToken);
            return ReportDeletion(IdOf(parsed, id), deleted);
        });
    }

    private static Report ReportDeletion(BlobId id, DeletedCollection deleted)
    {
        FieldReport json = new FieldReport()
            .Add("collectionId", id.ToString())
            .Add("deletedBlobs", deleted.Copies)
            .Add("survivingBlobs", Array.ConvertAll(deleted.SurvivingBlobs, static blob => blob.ToString()))
            .Add("survivingFiles", deleted.SurvivingFiles)
            .Add("sharedWith", Array.ConvertAll(deleted.SharedWith, static other => other.ToString()));
        return new Report(WriteText, json.WriteJson);

        void WriteText(TextWriter output)
        {
            output.WriteLine($"deleted  {id} ({HumanText.Count(deleted.Copies, "blob")})");
            if (deleted.DescribeSurvivors() is { } survivors)
                output.WriteLine(survivors);
        }
    }
}
