using System.CommandLine;
using Walrus.Cli.Blobs;
using Walrus.Cli.Objects;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Cli.Slivers;
using Walrus.Cli.Verification;
using Walrus.Client.Buffers;
using Walrus.Client.Ledger;
using Walrus.Client.Payments;
using Walrus.Client.Text;
using Walrus.Core.Bcs;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Accounts;

namespace Walrus.Cli.Network;

/// <summary><c>walrus read</c>: reads a blob from a gateway, and pays if the gateway charges for reads.</summary>
internal static class ReadCommand
{
    private const string StandardOutput = "-";

    private delegate Task<ReadReceipt> CopyBlob(BlobId blob, Stream destination, CancellationToken cancellationToken);

    private delegate Task<long> CopyContent(Stream stored, Stream destination, CancellationToken cancellationToken);

    public static Command Create(CommandConsole console)
    {
        Argument<string> blob =
            new Argument<string>("BLOB_ID") { Description = "The blob id, or the id of a blob object." }.AcceptBlobOrObjectId();
        Option<string> output =
            new("--out") { Description = "Write the blob to this file; to standard output if it is - or not given.", HelpName = "FILE" };
        Option<string> strict =
            Flag.Create("--strict-consistency-check", "Have the gateway encode the whole blob again, and compare the blob id.");
        Option<string> skip = Flag.Create("--skip-consistency-check", "Do not check that the blob was encoded correctly.");
        Option<string> trust = Flag.Create("--trust-gateway", "Do not check a whole blob against its id, and pass it on as it arrives.");
        Option<string> genesis = new("--genesis")
        {
            Description = "Trust only this genesis: check the ledger's proof, and read from the storage nodes.",
            HelpName = "FILE",
        };
        ReadPayment payment = new();
        ReadRange range = new();
        EncryptionOption encryption = new("Decrypt with the key in this file.");
        Option<string> url = NetworkOptions.Url();
        Command command = new("read", "Reads a blob, and pays for it if the gateway charges.")
        {
            blob, output, strict, skip, trust, genesis, url,
        };
        payment.AddTo(command);
        range.AddTo(command, strict, payment.Limit);
        encryption.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetResult(strict) is not null && result.GetResult(skip) is not null)
                result.AddError($"Use only one of {strict.Name} and {skip.Name}.");
            else if (result.GetResult(genesis) is not null
                && (result.GetResult(strict) ?? result.GetResult(skip) ?? result.GetResult(trust)) is { } check)
                result.AddError($"Use only one of {genesis.Name} and {check.Option.Name}.");
            else if (result.GetResult(genesis) is not null && result.GetResult(blob)?.Tokens is [{ } id] && IsObjectId(id.Value))
                result.AddError($"Use {genesis.Name} with a blob id: no proof shows which blob an object has.");
        });
        command.SetAction(parsed => Gateway.Run(async cancellationToken =>
        {
            EncryptionKey? key = encryption.Load(parsed);
            using Ed25519Account account = payment.LoadAccount(parsed);
            using Gateway gateway = new(parsed.Gateway(url), console.Network);
            ConsistencyCheck check = parsed.Has(strict) ? ConsistencyCheck.Strict
                : parsed.Has(skip) ? ConsistencyCheck.Skip : ConsistencyCheck.Default;
            CopyBlob copy = payment.Open(parsed, gateway, account, console, check).ReadAsync;
            // A blob that its writer encoded wrongly has no content that matches its id.
            if (!parsed.Has(trust) && !parsed.Has(skip))
                copy = Verifying(copy, gateway);
            if (parsed.GetValue(genesis) is not null || range.IsGiven(parsed))
                copy = ThroughClient(gateway, parsed.GetValue(genesis), console, DecryptRangeAsync);
            else if (key is not null)
                copy = ThroughTemporaryFile(copy, DecryptRangeAsync);
            if (key is null)
                copy = WarningOfCiphertext(copy, console);
            BlobId wanted = await gateway.Ledger.ResolveBlobAsync(parsed.GetValue(blob)!, cancellationToken);
            await ReadAsync(console, copy, wanted, parsed.GetValue(output), parsed.WantsJson(), cancellationToken);

            async Task<long> DecryptRangeAsync(Stream stored, Stream destination, CancellationToken stop)
            {
                await using Stream content = key is null ? stored : await key.DecryptAsync(stored, stop);
                return await range.CopyAsync(parsed, content, destination, stop);
            }
        }));
        return command;
    }

    private static bool IsObjectId(string id) => !BlobId.TryParse(id, out _) && ObjectId.TryParse(id, out _);

    /// <summary>Reads with the .NET client, which can seek, and which verifies the blob if it has a genesis.</summary>
    private static CopyBlob ThroughClient(Gateway gateway, string? genesisFile, CommandConsole console, CopyContent copy) =>
        async (blob, destination, cancellationToken) =>
        {
            WalrusClientOptions options = genesisFile is null
                ? new()
                : new() { TrustedGenesis = BcsFormat.ToBytes(EvidenceFiles.ReadGenesis(genesisFile)), NodeHandler = console.Network };
            using WalrusClient walrus = new(gateway.Http, options);
            await using Stream stored = await walrus.OpenReadAsync(blob, cancellationToken);
            return new ReadReceipt(await copy(stored, destination, cancellationToken), 0, 0, 0);
        };

    /// <summary>
    /// Checks a whole blob against its id. A file is checked in place, because it is discarded after a failure. Any other destination
    /// receives nothing before the check.
    /// </summary>
    private static CopyBlob Verifying(CopyBlob download, Gateway gateway) => async (blob, destination, cancellationToken) =>
    {
        var file = (destination is CiphertextWatch watch ? watch.Destination : destination) as FileStream;
        RedStuffParameters parameters = WalrusClient.LimitsOf(await gateway.Ledger.GetDetailsAsync(cancellationToken)).Encoding;
        await using ReadSpool spool = new();
        ReadReceipt receipt = await download(blob, file is null ? spool : destination, cancellationToken);
        using WalrusClient walrus = new(gateway.Http);
        IBlobSource stored = file is null ? spool.ToSource() : new FileBlobSource(file.SafeFileHandle);
        await walrus.RequireMatchAsync(blob, stored, parameters, cancellationToken);
        if (file is null)
            await spool.PassOnAsync(destination, cancellationToken);
        return receipt;
    };

    /// <summary>Downloads an encrypted blob first, because decryption needs a seekable stream.</summary>
    private static CopyBlob ThroughTemporaryFile(CopyBlob download, CopyContent copy) =>
        async (blob, destination, cancellationToken) =>
        {
            await using FileStream stored = TemporaryFile.Create();
            ReadReceipt receipt = await download(blob, stored, cancellationToken);
            stored.Position = 0;
            return receipt with { Bytes = await copy(stored, destination, cancellationToken) };
        };

    private static CopyBlob WarningOfCiphertext(CopyBlob copy, CommandConsole console) => async (blob, destination, cancellationToken) =>
    {
        await using CiphertextWatch watch = new(destination);
        ReadReceipt receipt = await copy(blob, watch, cancellationToken);
        if (watch.HasSeenCiphertext)
            console.Error.WriteLine($"Warning: this blob looks encrypted. To decrypt it, name its key with {EncryptionOption.Name}.");
        return receipt;
    };

    private static async Task ReadAsync(
        CommandConsole console, CopyBlob copy, BlobId blob, string? file, bool asJson, CancellationToken cancellationToken)
    {
        if (file is not (null or StandardOutput))
        {
            using OutputFile output = new(file);
            ReadReceipt receipt = await copy(blob, output.Stream, cancellationToken);
            output.Finish();
            console.Write(
                new Report(
                    text => Describe(blob, receipt, file).WriteText(text), json => ToJson(blob, receipt).Add("out", file).WriteJson(json)),
                asJson);
        }
        else if (asJson)
        {
            using MemoryStream bytes = new();
            ReadReceipt receipt = await copy(blob, bytes, cancellationToken);
            console.Write(
                ToJson(blob, receipt).Add("blob", Convert.ToBase64String(bytes.GetBuffer().AsSpan(0, (int)bytes.Length))), asJson);
        }
        else
        {
            await copy(blob, console.Bytes, cancellationToken);
            await console.Bytes.FlushAsync(cancellationToken);
        }
    }

    private static FieldReport Describe(BlobId blob, ReadReceipt receipt, string file) => new FieldReport()
        .Add("file", file)
        .Add("blob id", blob.ToString())
        .Add("size", HumanText.Size(receipt.Bytes))
        .Add("cost", receipt.Cost > 0 ? HumanText.Wal(receipt.Cost) : null)
        .Add("deposited", receipt.Deposited > 0 ? HumanText.Wal(receipt.Deposited) : null);

    private static FieldReport ToJson(BlobId blob, ReadReceipt receipt) => new FieldReport()
        .Add("blobId", blob.ToString())
        .Add("bytes", receipt.Bytes)
        .Add("cost", (long)receipt.Cost)
        .Add("deposited", (long)receipt.Deposited);
}
