using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Text;
using Walrus.Sdk;

namespace Walrus.Cli.Publishing;

/// <summary><c>walrus download ID DIR</c>: saves a collection in a folder, or brings a folder to that version.</summary>
internal sealed class DownloadCommand(CommandConsole console)
{
    private readonly Argument<string> _id = CollectionCommand.Id();
    private readonly Argument<string> _folder = new("DIR") { Description = "The folder to save it in. Run again to resume." };
    private readonly Option<string> _update = Flag.Create("--update", "Replace files that differ, and fetch only what the folder lacks.");
    private readonly Option<string> _delete = Flag.Create("--delete", "With --update, delete the files that the collection does not have.");
    private readonly Option<string[]> _include = new("--include")
    {
        Description = "Only the paths that match this glob, such as 'train/**' or '**/*.png'. May be repeated.",
        HelpName = "GLOB",
    };

    private readonly Option<string[]> _exclude = new("--exclude")
    {
        Description = "Neither save nor delete the paths that match this glob. May be repeated.",
        HelpName = "GLOB",
    };

    public Command Create()
    {
        Command command = new("download", "Saves a collection in a folder, and verifies every byte.")
        {
            _id, _folder, _update, _delete, _include, _exclude,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(_delete) is not null && result.GetResult(_update) is null)
                result.AddError($"{_delete.Name} needs {_update.Name}.");
        });
        return new ClientOptions(AccountUse.Reads) { Encryption = CollectionCommand.Key() }.Runs(command, console, DownloadAsync);
    }

    private static string? NameSome(IReadOnlyList<string> paths) => paths is [] ? null : DeletedCollection.NameSome(paths);

    private async Task<IReport> DownloadAsync(ClientSession session, ParseResult parsed, CancellationToken cancellationToken)
    {
        WalrusCollection collection = await session.OpenCollectionAsync(CollectionCommand.IdOf(parsed, _id), cancellationToken);
        using TransferLine line = new(console, "Downloading");
        DownloadOptions options = new()
        {
            Update = parsed.Has(_update),
            Delete = parsed.Has(_delete),
            Include = parsed.GetValue(_include) ?? [],
            Exclude = parsed.GetValue(_exclude) ?? [],
            Progress = line,
        };
        string folder = parsed.GetValue(_folder)!;
        if (collection.IsPrivate)
            new FolderRecords(folder, console).MarkPrivate();
        DownloadedCollection saved = await collection.DownloadAsync(folder, options, new LimitedWarnings(console).Add, cancellationToken);

        FieldReport text = new FieldReport()
            .Add("folder", folder)
            .Add("verified", $"{HumanText.Count(saved.FileCount, "file")} ({HumanText.Size(saved.Size)})")
            .Add("downloaded", HumanText.Size(saved.DownloadedBytes))
            .Add("deleted", NameSome(saved.DeletedFiles))
            .Add("other files", NameSome(saved.OtherFiles));
        FieldReport json = new FieldReport().Add("collectionId", collection.Id.ToString()).Add("out", folder)
            .Add("files", saved.FileCount).Add("size", saved.Size).Add("downloadedBytes", saved.DownloadedBytes);
        if (options.Update)
            json.Add("deletedFiles", saved.DeletedFiles).Add("otherFiles", saved.OtherFiles);
        return new Report(text.WriteText, json.WriteJson);
    }
}
