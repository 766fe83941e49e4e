using System.CommandLine;
using System.Text.Json;
using Walrus.Cli.Blobs;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Cli.Storing;
using Walrus.Client.Collections;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Sdk;

namespace Walrus.Cli.Publishing;

/// <summary><c>walrus collection</c>: operates on a whole published folder.</summary>
internal static class CollectionCommand
{
    public static Command Create(CommandConsole console) => new("collection", "Lists, checks, extends and deletes published folders.")
    {
        CreateList(console), CreateStatus(console), new CollectionVerifyCommand(console).Create(), CreateDigest(console),
        CreateFiles(console), CreateBlobs(console), CreateExtend(console), CreateDelete(console),
    };

    public static Argument<string> Id() => new Argument<string>("ID") { Description = "The collection's id." }.AcceptBlobId();

    public static BlobId IdOf(ParseResult parsed, Argument<string> id) => BlobId.Parse(parsed.GetValue(id)!);

    public static EncryptionOption Key() => new("The file with the key of a private collection.");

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
                ["COLLECTION ID", "PUBLISHED", "STORED UNTIL", "NAME"],
                entry => [$"{entry.Id}", PublishedOf(entry, calendar), LifetimeFields.Describe(entry.Lifespan, calendar), LabelOf(entry)],
                entry => new FieldReport()
                    .Add("collectionId", entry.Id.ToString())
                    .Add("publishedEpoch", entry.Published?.Value)
                    .Add("published", entry.Published is { } epoch ? LifetimeFields.Iso(calendar.StartOf(epoch)) : null)
                    .AddLifespanJson(entry.Lifespan, calendar)
                    .Add("name", entry.Name)
                    .Add("ownership", entry.IsUnverified ? "unverified" : null));
        });

    private static string PublishedOf(InventoryEntry entry, EpochCalendar calendar) =>
        entry.Published is { } epoch ? $"{HumanText.Time(calendar.StartOf(epoch))}, epoch {epoch}" : "unknown";

    private static string LabelOf(InventoryEntry entry) => entry.IsUnverified ? $"(unverified) {entry.Name}" : entry.Name ?? "";

    private static Command CreateStatus(CommandConsole console)
    {
        Argument<string> id = Id();
        Command command = new("status", "Shows a collection's lifetime. Checks that enough nodes list its blobs, not their disks.") { id };
        ClientOptions client = new(AccountUse.Reads) { Encryption = Key() };
        return client.Runs(command, console, async (session, parsed, cancellationToken) =>
        {
            (CollectionStatus status, WalrusCollection? collection) =
                await session.Walrus.Collections.InspectAsync(IdOf(parsed, id), cancellationToken);
            session.RequirePrivateIfKeyed(collection);
            (FieldReport text, FieldReport json) = DescribeStatus(console, IdOf(parsed, id), status);
            if (collection is not null)
            {
                string? digest = collection.IsLocked ? null : await collection.GetContentDigestAsync(cancellationToken);
                text.Add("access", collection.IsPrivate ? "private" : null).Add("content digest", digest ?? "unknown without the key");
                json.Add("private", collection.IsPrivate).Add("contentDigest", digest);
            }

            if (client.HasGenesis(parsed))
            {
                console.Error.WriteLine(
                    "The proofs show that each blob is certified and paid for, not that the nodes still have it. "
                    + "That, and any funds, are the gateway's word. `walrus download --genesis` verifies every byte.");
            }

            return new Report(text.WriteText, json.WriteJson);
        });
    }

    private static (FieldReport Text, FieldReport Json) DescribeStatus(CommandConsole console, BlobId id, CollectionStatus status)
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
        return (
            new FieldReport().Add("id", id.ToString()).Add("blobs", status.Blobs).Add("kind", kind).AddLifetime(status),
            new FieldReport().Add("id", id.ToString()).Add("kind", kind).AddLifetimeJson(status));
    }

    private static Command CreateDigest(CommandConsole console)
    {
        Argument<string> folder = new("DIR") { Description = "The folder." };
        FolderOptions files = new();
        Command command = new("digest", "Prints the content digest that a folder would have if it were published. It works offline.")
        {
            folder, files.Ignore, files.FollowLinks,
        };
        command.SetAction(parsed => Gateway.Run(async cancellationToken =>
        {
            FolderScan scan = files.Scan(parsed.GetValue(folder)!, parsed);
            FolderChecks.ReportLeftOut(scan.LeftOut, console);
            string digest = ContentDigest.Of(await FileHashing.HashWholeAsync(FileHashing.Sort(scan.Files), cancellationToken)).ToString();
            FieldReport json = new FieldReport().Add("contentDigest", digest).Add("files", scan.Files.Count).Add("size", scan.Size);
            console.Write(new Report(output => output.WriteLine(digest), json.WriteJson), parsed.WantsJson());
        }));
        return command;
    }

    private static Command CreateFiles(CommandConsole console)
    {
        Argument<string> id = Id();
        Command command = new("files", "Lists the files of a collection.") { id };
        ClientOptions client = new(AccountUse.Reads) { Encryption = Key() };
        return client.Runs(command, console, async (session, parsed, cancellationToken) =>
        {
            WalrusCollection collection = await session.OpenCollectionAsync(IdOf(parsed, id), cancellationToken);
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
            IEnumerable<BlobId> ids = await session.Walrus.Collections.ListBlobsAsync(IdOf(parsed, id), cancellationToken);
            string[] blobs = [.. ids.Select(static blob => blob.ToString())];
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
            (FieldReport text, FieldReport json) = DescribeStatus(console, IdOf(parsed, id), status);
            return new Report(text.WriteText, json.WriteJson);
        });
    }

    private static Command CreateDelete(CommandConsole console)
    {
        Argument<string> id = Id();
        Option<string> yes = SharedOptions.Yes();
        Command command = new("delete", "Deletes a collection, but not what the account's other collections share.") { id, yes };
        ClientOptions client = new(AccountUse.Signs) { Encryption = Key() };
        return client.Runs(command, console, async (session, parsed, cancellationToken) =>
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
