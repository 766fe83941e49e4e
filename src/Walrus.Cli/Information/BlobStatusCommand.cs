using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Walrus.Cli.Blobs;
using Walrus.Cli.Network;
using Walrus.Cli.Objects;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Information;

/// <summary><c>walrus blob-status</c>: shows whether the storage nodes have a blob, and until when.</summary>
internal static class BlobStatusCommand
{
    private const string DefaultTimeout = "10s";

    public static Command Create(CommandConsole console)
    {
        Argument<string> named = new Argument<string>("ID")
        {
            Description = "The blob id, or the id of a blob object.",
            Arity = ArgumentArity.ZeroOrOne,
        }.AcceptBlobOrObjectId();
        Option<string> file = new("--file") { Description = "Look up the blob with the content of this file.", HelpName = "FILE" };
        Option<string> blob = new Option<string>("--blob-id") { Description = "Look up this blob.", HelpName = "ID" }.AcceptBlobId();
        Option<string> timeout = new Option<string>("--timeout")
        {
            Description = $"Timeout for each storage node: 500ms, 1s; {DefaultTimeout} if not given.",
            HelpName = "TIME",
        }.Accept(
            static text => Quantity.TryParseDuration(text, out TimeSpan time) && time > TimeSpan.Zero,
            "a duration such as 500ms or 1s");
        Command command =
            new("blob-status", "Shows whether the storage nodes have a blob, and until when.") { named, file, blob, timeout };
        command.Validators.Add(result =>
        {
            SymbolResult?[] choices = [result.GetResult(named), result.GetResult(blob), result.GetResult(file)];
            if (choices.Count(static choice => choice is { Tokens.Count: > 0 }) != 1)
                result.AddError($"Use one of {named.Name}, {blob.Name} and {file.Name}.");
        });
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            NetworkDetails network = await gateway.Ledger.GetDetailsAsync(cancellationToken);
            string? path = parsed.GetValue(file);
            BlobId[] ids = path is null
                ? [await gateway.Ledger.ResolveBlobAsync(parsed.GetValue(named) ?? parsed.GetValue(blob)!, cancellationToken)]
                : NetworkBlobId.ComputeAll(path, network.Info, console, cancellationToken);
            _ = Quantity.TryParseDuration(parsed.GetValue(timeout) ?? DefaultTimeout, out TimeSpan nodeTimeout);
            using NodeConnections nodes = new(console, network.Info, nodeTimeout);
            BlobStatusSurvey survey = new(nodes.Clients, Gateway.ParametersOf(network.Info));
            (BlobId id, BlobStatus status) = await FindStatusAsync(survey, network, ids, cancellationToken);
            Epoch? until = await FindEndAsync(gateway, id, status, network, cancellationToken);
            BlobEnd? past = status is BlobStatus.Nonexistent ? await gateway.Ledger.TryFindPastEndAsync(id, cancellationToken) : null;
            return ToReport(id, path, status, network, until, past);
        });
    }

    /// <summary>Returns the status of the first blob that exists, or of the first blob if none does.</summary>
    private static async Task<(BlobId Id, BlobStatus Status)> FindStatusAsync(
        BlobStatusSurvey survey, NetworkDetails network, BlobId[] ids, CancellationToken cancellationToken)
    {
        foreach (BlobId id in ids)
        {
            BlobStatus status = await survey.AskAsync(network.Info.Members, id, cancellationToken)
                ?? throw new CommandFailedException(
                    "Too few storage nodes gave the same answer.", "`walrus health` shows which are down. To wait longer, use --timeout.");
            if (status is not BlobStatus.Nonexistent)
                return (id, status);
        }

        return (ids[0], new BlobStatus.Nonexistent());
    }

    /// <summary>Finds the blob's end epoch. Storage nodes do not report it for deletable blobs.</summary>
    private static async Task<Epoch?> FindEndAsync(
        Gateway gateway, BlobId blob, BlobStatus status, NetworkDetails network, CancellationToken cancellationToken)
    {
        if (status is not BlobStatus.Deletable { InitialCertifiedEpoch: not null })
            return (status as BlobStatus.Permanent)?.EndEpoch;
        try
        {
            return await gateway.Ledger.FindComingEndAsync(blob, network.Info.Epoch, cancellationToken);
        }
        catch (LedgerApiException)
        {
            // Too few storage nodes signed the ledger's state, but the rest of the status can still be shown.
            return null;
        }
    }

    private static Report ToReport(BlobId blob, string? path, BlobStatus status, NetworkDetails network, Epoch? until, BlobEnd? past)
    {
        string end = until is { } epoch ? $" until {HumanText.Start(network, epoch)}" : "";
        return new Report(
            output => new FieldReport().Add("blob id", blob.ToString()).Add("file", path)
                .Add("status", past?.Describe() ?? Describe(status, end)).WriteText(output),
            json =>
            {
                json.WriteStartObject();
                json.WriteString("blobId", blob.ToString());
                if (path is not null)
                    json.WriteString("file", path);
                json.WritePropertyName("status");
                BlobStatusJson.Write(json, status);
                if (until is { } coming)
                    json.WriteString("estimatedExpiryTimestamp", Timestamp(network.EstimateStart(coming)));
                if (past is not null)
                {
                    json.WriteStartObject("ended");
                    json.WriteNumber("epoch", past.Epoch.Value);
                    json.WriteString("timestamp", Timestamp(past.Time));
                    json.WriteBoolean("deleted", past.IsDeleted);
                    json.WriteEndObject();
                }

                json.WriteEndObject();
            });
    }

    private static string Timestamp(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    private static string Describe(BlobStatus status, string end) => status switch
    {
        BlobStatus.Permanent { IsCertified: true } => $"stored{end}",
        BlobStatus.Deletable { InitialCertifiedEpoch: not null } blob =>
            $"stored{end}; its owners can delete it ({HumanText.Count(blob.DeletableCounts.Certified, "blob object")})",
        BlobStatus.Permanent or BlobStatus.Deletable => "registered, but not stored yet",
        BlobStatus.Invalid => "invalid: it was encoded incorrectly and cannot be read",
        _ => "not stored",
    };
}
