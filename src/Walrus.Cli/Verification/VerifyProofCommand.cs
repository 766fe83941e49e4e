using System.CommandLine;
using System.Globalization;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Files;
using Walrus.Client.LightClient;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Proofs;

namespace Walrus.Cli.Verification;

/// <summary><c>walrus verify proof FILE</c>: checks that a proof shows that a blob is certified.</summary>
internal static class VerifyProofCommand
{
    public static Command Create(CommandConsole console)
    {
        Argument<string> file = SharedOptions.File("The proof, as BCS or as JSON of the ledger API.");
        Option<string> genesis = new("--genesis")
        {
            Description = "File with the network's genesis. Without it, the genesis of the gateway is trusted.",
            HelpName = "FILE",
        };
        Option<string> blob =
            new Option<string>("--blob-id") { Description = "Refuse a proof of another blob.", HelpName = "ID" }.AcceptBlobId();
        Option<string> height =
            NumberOption.Create("--min-height", "H", "Refuse a proof from before this height of the ledger.", 0, long.MaxValue);
        Option<string> url = NetworkOptions.Url();
        Command command = new("proof", "Checks that a proof shows a blob to be certified.") { file, genesis, blob, height, url };
        command.SetAction(parsed => Gateway.Run(async cancellationToken =>
        {
            AvailabilityProof proof = EvidenceFiles.Read(parsed.GetValue(file)!, LedgerFiles.ReadProof);
            Genesis network = parsed.GetValue(genesis) is { } path
                ? EvidenceFiles.ReadGenesis(path)
                : await FetchGenesisAsync(console, parsed.Gateway(url), cancellationToken);
            BlobId wanted = parsed.GetValue(blob) is { } text ? BlobId.Parse(text) : proof.Evidence.BlobId;
            AvailabilityStatement statement = Verify(proof, network, wanted, new ProofDemand((ulong)parsed.Number(height, 0)));
            string verdict = $"The proof is valid: the blob was certified at height {statement.Height}.";
            console.Write(new Verdict(verdict, ToReport(statement, proof, network)), parsed.WantsJson());
        }));
        return command;
    }

    private static async Task<Genesis> FetchGenesisAsync(CommandConsole console, Uri url, CancellationToken cancellationToken)
    {
        console.Error.WriteLine($"Warning: trusting the genesis of {url}. Use --genesis to check against one that you trust.");
        using Gateway gateway = new(url, console.Network);
        return await gateway.Ledger.GetGenesisAsync(cancellationToken);
    }

    private static AvailabilityStatement Verify(AvailabilityProof proof, Genesis genesis, BlobId blob, ProofDemand demand)
    {
        try
        {
            AvailabilityStatement statement = LightClient.FromGenesis(genesis).Verify(proof, proof.Evidence.BlobId);
            if (statement.BlobId != blob)
                throw new CommandFailedException(
                    $"The proof is valid, but for blob {statement.BlobId}, not {blob}.",
                    $"Fetch the right one: GET /v1/ledger/proofs/blobs/{blob}.");
            statement.RequireCertified(demand);
            return statement;
        }
        catch (BlobNotCertifiedException exception)
        {
            throw new CommandFailedException(exception.Message, "The proof is valid: the ledger says so.");
        }
        catch (StaleProofException exception)
        {
            throw new CommandFailedException(
                exception.Message, "Fetch a newer proof: GET /v1/ledger/proofs/blobs/<blob id>?minHeight=<height>.");
        }
        catch (InvalidProofException ex) when (ex.Fault == ProofFault.WrongNetwork)
        {
            throw new CommandFailedException(
                $"{ex.Message} ({ex.Fault})",
                "Choose the genesis of the proof's network with --genesis, or one of its gateways with --url.");
        }
        catch (InvalidProofException ex)
        {
            throw new CommandFailedException($"{ex.Message} ({ex.Fault})", "The proof is not valid: it is forged or damaged.");
        }
    }

    private static FieldReport ToReport(AvailabilityStatement statement, AvailabilityProof proof, Genesis genesis) => new FieldReport()
        .Add("blobId", statement.BlobId.ToString())
        .Add("availability", "certified")
        .Add("certifiedUntil", statement.CertifiedUntil?.Value)
        .Add("permanence", statement.IsPermanent ? "permanent" : "deletable")
        .Add("height", (long)statement.Height)
        .Add("epoch", statement.Epoch.Value)
        .Add("time", statement.Time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture))
        .Add("networkId", NetworkId.Of(genesis).ToString())
        .Add("handovers", proof.Handovers.Length);
}
