using System.CommandLine;
using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Cli.Storing;
using Walrus.Client.Ledger;
using Walrus.Client.Quilts;
using Walrus.Client.Storing;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Ledger.Transactions;
using Command = System.CommandLine.Command;

namespace Walrus.Cli.Quilts;

/// <summary><c>walrus store-quilt</c>: packs many small files into one blob, from which each file can be read individually.</summary>
internal static class StoreQuiltCommand
{
    // Clients use this attribute to distinguish quilts from other blobs.
    private static readonly (string Name, string Value) Mark = ("_walrusBlobType", "quilt");

    public static Command Create(CommandConsole console)
    {
        Option<string[]> paths =
            List("--paths", "PATH", "Files, and folders with all files below them. Their names are their identifiers.");
        Option<string[]> blobs =
            List("--blobs", "JSON", """Files with identifiers and tags: {"path":"a.txt","identifier":"a","tags":{"k":"v"}}.""");
        StoreArguments options = new() { IsForQuilt = true };
        Command command = new("store-quilt", "Stores many files as one blob, a quilt, from which each can be read alone.") { paths, blobs };
        command.Aliases.Add("write-quilt");
        options.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetResult(paths) is null == result.GetResult(blobs) is null)
                result.AddError($"Use one of {paths.Name} and {blobs.Name}.");
        });
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            QuiltEntry[] files = [.. parsed.GetValue(paths) is { Length: > 0 } given
                ? QuiltEntry.FromPaths(given, options.AllowsSecrets(parsed), console)
                : (parsed.GetValue(blobs) ?? []).Select(QuiltEntry.FromJson)];
            if (files.Length == 0)
                throw new CommandFailedException("There are no files in these folders.", "Nothing was stored.");
            using InputFiles open = options.Open(parsed, [.. files.Select(static file => file.Path)], console);
            NetworkDetails network = await gateway.Ledger.GetDetailsAsync(cancellationToken);
            Quilt quilt = Pack(files, open, network.Info);
            if (options.IsDryRun(parsed))
                return ReportDryRun(options.Estimate(parsed, "quilt", quilt, network, console), quilt);
            using Ed25519Account? owner = options.FindOwner(parsed);
            using IBlobStore store = await options.OpenStoreAsync(parsed, gateway, network, console, cancellationToken);
            StoreReceipt receipt = await store.StoreAsync(
                quilt, $"Storing {files.Length} files", options.ToOrder(parsed, network, owner?.Address), cancellationToken);
            ObjectId? shared = owner is null
                ? null
                : await MarkAsync(new AccountSession(gateway, owner), receipt, options.IsShared(parsed), console, cancellationToken);
            return ReportStored(receipt, shared, quilt, network, options.PayerOf(parsed, store, owner));
        });
    }

    private static Option<string[]> List(string name, string help, string description) =>
        new(name) { Description = description, HelpName = help, AllowMultipleArgumentsPerToken = true, Arity = ArgumentArity.OneOrMore };

    private static Quilt Pack(QuiltEntry[] files, InputFiles open, LedgerInfo network)
    {
        try
        {
            return Quilt.Build(
                Gateway.ParametersOf(network),
                files.Zip(open.All, static (file, content) => new QuiltInput(file.Identifier, content.Source, file.Tags)));
        }
        catch (QuiltRefusedException exception)
        {
            throw new CommandFailedException(
                exception.Message, "Nothing was stored. Choose other identifiers with --blobs, or store fewer files at a time.");
        }
    }

    /// <summary>
    /// Marks the blob object as a quilt, and then shares it if requested. Sharing comes last, because a shared object has no owner who
    /// could mark it.
    /// </summary>
    private static async Task<ObjectId?> MarkAsync(
        AccountSession session, StoreReceipt receipt, bool share, CommandConsole console, CancellationToken cancellationToken)
    {
        if (receipt.Object is not { } blob)
            return null;
        TransactionBuilder transaction = new TransactionBuilder().Add(new SetAttribute(blob, Mark.Name, Mark.Value));
        if (share)
            transaction.Add(new ShareBlob(blob));
        try
        {
            TransactionEffects effects = await session.SubmitAsync(transaction, cancellationToken);
            return share ? effects.Event<BlobShared>().SharedObjectId : null;
        }
        catch (Exception ex) when (NetworkFailure.Explain(ex) is { } explained)
        {
            if (share)
                throw new CommandFailedException(
                    $"The quilt is stored as blob {receipt.BlobId}, but not shared: {explained.Message}",
                    $"To share it: walrus share --blob-obj-id {blob}");
            console.Error.WriteLine($"Warning: The quilt can be read, but is not marked as a quilt: {explained.Message.Visible()}");
            console.Error.WriteLine($"To mark it: walrus set-blob-attribute {blob} --attr {Mark.Name} {Mark.Value}");
            return null;
        }
    }

    private static Report ReportStored(StoreReceipt receipt, ObjectId? shared, Quilt quilt, NetworkDetails network, string payer) => new(
        output =>
        {
            FileOutcome.Describe(new FieldReport(), receipt with { SharedObject = shared ?? receipt.SharedObject }, network, payer)
                .WriteText(output);
            output.WriteLine();
            QuiltTable.Write(output, quilt.Index, receipt.BlobId);
        },
        json =>
        {
            json.WriteStartObject();
            json.WritePropertyName("blobStoreResult");
            WriteReceipt(json, receipt, shared);
            QuiltJson.WriteStored(json, receipt.BlobId, quilt.Index.Patches);
            json.WriteEndObject();
        });

    /// <summary>Writes the gateway's response, and adds the shared object if the blob was shared afterwards.</summary>
    private static void WriteReceipt(Utf8JsonWriter json, StoreReceipt receipt, ObjectId? sharedLater)
    {
        if (sharedLater is not { } shared)
        {
            receipt.Answer.WriteTo(json);
            return;
        }

        json.WriteStartObject();
        json.WriteStartObject("newlyCreated");
        foreach (JsonProperty field in receipt.Answer.GetProperty("newlyCreated").EnumerateObject())
            field.WriteTo(json);
        json.WriteString("sharedBlobObject", shared.ToString());
        json.WriteEndObject();
        json.WriteEndObject();
    }

    private static Report ReportDryRun(DryRun run, Quilt quilt) => new(DryRun.Report([run]).WriteText, json =>
    {
        json.WriteStartObject();
        json.WritePropertyName("quiltBlobOutput");
        run.WriteJson(json);
        json.WritePropertyName("quiltIndex");
        QuiltJson.WriteListing(json, run.BlobId, quilt.Index);
        json.WriteEndObject();
    });
}
