using System.CommandLine;
using Walrus.Cli.Blobs;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.Storing;
using Walrus.Client.Text;
using Walrus.Core.Encoding;
using Walrus.Ledger.Accounts;

namespace Walrus.Cli.Storing;

/// <summary><c>walrus store FILES…</c>: stores files as blobs that the account owns.</summary>
internal static class StoreCommand
{
    public static Command Create(CommandConsole console)
    {
        Argument<string[]> files = new Argument<string[]>("FILES")
        {
            Description = "The files to store, each as a blob; - for standard input.",
            Arity = ArgumentArity.OneOrMore,
        }.AcceptFile();
        StoreArguments options = new();
        FileHeaderOptions headers = new();
        EncryptionOption encryption = new("Encrypt with the key in this file, and keep the file's own name off the ledger.");
        Command command = new("store", "Stores files, each as a blob.") { files };
        command.Aliases.Add("write");
        options.AddTo(command);
        headers.AddTo(command, files);
        encryption.AddTo(command);
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            EncryptionKey? key = encryption.Load(parsed);
            string[] paths = parsed.GetValue(files)!;
            // Files with secrets are refused only if they would be stored in the clear.
            using InputFiles open = key is null ? options.Open(parsed, paths, console) : new InputFiles(paths, console, areSecret: true);
            NetworkDetails network = await gateway.Ledger.GetDetailsAsync(cancellationToken);
            open.RequireFit(Gateway.ParametersOf(network.Info));
            if (key is not null)
            {
                // The first check keeps an oversized file from filling the temporary folder. The second includes the tags.
                open.Encrypt(key, cancellationToken);
                open.RequireFit(Gateway.ParametersOf(network.Info));
            }

            if (options.IsDryRun(parsed))
                return DryRun.Report([.. open.All.Select(file => options.Estimate(parsed, file.Path, file.Source, network, console))]);
            using Ed25519Account? owner = options.IsShared(parsed) ? null : options.FindOwner(parsed);
            using IBlobStore store = await options.OpenStoreAsync(parsed, gateway, network, console, cancellationToken);
            StoreOrder order = options.ToOrder(parsed, network, owner?.Address);
            List<FileOutcome> outcomes = [];
            long stored = 0;
            foreach ((string path, IBlobSource source) in open.All)
            {
                string label = stored == 0
                    ? "Storing"
                    : $"{HumanText.Size(stored)} of {HumanText.Size(open.Size)} stored. Storing";
                StoreOrder named = order with { File = headers.Of(parsed, path, isEncrypted: key is not null) };
                outcomes.Add(await StoreAsync(store, path, source, label, named, cancellationToken));
                stored += outcomes[^1].Failure is null ? source.Length : 0;
            }

            if (key is not null && outcomes.Exists(static outcome => outcome.Failure is not null))
                console.Error.WriteLine("Warning: each encrypted store creates a new blob, so a retry cannot reuse a payment.");
            return FileOutcome.Report(outcomes, network, options.PayerOf(parsed, store, owner), console, parsed.WantsJson());
        });
    }

    /// <summary>Stores one file. A failure is returned instead of thrown, so that the remaining files are still stored.</summary>
    private static async Task<FileOutcome> StoreAsync(
        IBlobStore store, string path, IBlobSource source, string label, StoreOrder order, CancellationToken cancellationToken)
    {
        try
        {
            return new FileOutcome(path, await store.StoreAsync(source, $"{label} {path.Visible()}", order, cancellationToken), null);
        }
        catch (Exception ex) when (ex is not OperationCanceledException && NetworkFailure.ExplainAny(ex) is { } explained)
        {
            return new FileOutcome(path, null, explained);
        }
    }
}

/// <summary>The options for the name and content type that each file is stored with.</summary>
internal sealed class FileHeaderOptions
{
    private readonly Option<string> _name = new Option<string>("--name")
    {
        Description = "Store the file under this name instead of its own.",
        HelpName = "NAME",
    }.Accept(static text => text.Length is > 0 and <= FileHeaders.MaxLength, $"1 to {FileHeaders.MaxLength} characters");

    private readonly Option<string> _contentType = new Option<string>("--content-type")
    {
        Description = "The content type; by default, that of the name's extension.",
        HelpName = "TYPE",
    }.Accept(FileHeaders.IsContentType, "a media type such as image/png");

    private readonly Option<string> _noName = Flag.Create("--no-name", "Keep the file's name off the ledger, which anyone can read.");

    public void AddTo(Command command, Argument<string[]> files)
    {
        foreach (Option<string> option in new[] { _name, _contentType, _noName })
            command.Options.Add(option);
        command.Validators.Add(result =>
        {
            if (result.GetResult(_name) is null)
                return;
            if (result.GetResult(_noName) is not null)
                result.AddError($"Use only one of {_name.Name} and {_noName.Name}.");
            else if (result.GetResult(files)?.Tokens.Count > 1)
                result.AddError($"Use {_name.Name} with one file only.");
        });
    }

    public FileHeaders Of(ParseResult parsed, string path, bool isEncrypted)
    {
        string? ownName = isEncrypted || path == "-" || parsed.Has(_noName) ? null : Path.GetFileName(path);
        return FileHeaders.Guess(parsed.GetValue(_name) ?? ownName, parsed.GetValue(_contentType));
    }
}
