using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Files;
using Walrus.Client.LightClient;
using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Proofs;

namespace Walrus.Cli.Verification;

/// <summary><c>walrus verify receipt FILE</c>: checks offline that the blobs in the receipt of a locked S3 version are permanent.</summary>
internal static class VerifyReceiptCommand
{
    private const string Forged = "The receipt is not valid: it is forged or damaged.";

    public static Command Create(CommandConsole console)
    {
        Argument<string> file = SharedOptions.File("The receipt, from `walrus s3 receipt`.");
        Option<string> genesis = new("--genesis") { Description = "File with the network's genesis.", HelpName = "FILE", Required = true };
        Command command = new("receipt", "Checks offline that the blobs of a locked S3 version are permanent.") { file, genesis };
        command.SetAction(parsed => Gateway.Run(_ =>
        {
            S3ReceiptBody receipt = EvidenceFiles.Read(parsed.GetRequiredValue(file), LedgerFiles.ReadReceipt);
            Genesis network = EvidenceFiles.ReadGenesis(parsed.GetRequiredValue(genesis));
            console.Write(Verify(receipt, network), parsed.WantsJson());
            return Task.CompletedTask;
        }));
        return command;
    }

    /// <summary>
    /// Verifies a receipt. The object's names are only claimed by the server, so the report separates them from the proven facts.
    /// </summary>
    private static Verdict Verify(S3ReceiptBody receipt, Genesis genesis)
    {
        var client = LightClient.FromGenesis(genesis);
        (AvailabilityStatement Statement, Epoch End)[] proven = Array.ConvertAll(receipt.Proofs, proof => Verify(proof, client));
        string[] named = [.. receipt.Blobs.Union(receipt.Records)];
        foreach (string blob in named.Except(proven.Select(static blob => blob.Statement.BlobId.ToString())))
            throw new CommandFailedException($"The receipt has no proof of the blob {blob}.", Forged);

        // Assume the worst case, in which a proof's epoch ended immediately after the proof was made.
        long atLeast = proven.Min(blob => long.CreateSaturating(
            blob.Statement.Time.ToUnixTimeMilliseconds() + (blob.End.Value - blob.Statement.Epoch.Value - 1.0) * genesis.EpochDurationMs));
        DateTimeOffset until = DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(atLeast, LastTime));
        FieldReport facts = new FieldReport()
            .Add("permanentBlobs", named)
            .Add("permanentUntilEpoch", proven.Min(static blob => blob.End.Value))
            .Add("permanentAtLeastUntil", Format(until))
            .Add("provenAt", Format(proven.Max(static blob => blob.Statement.Time)))
            .Add("networkId", NetworkId.Of(genesis).ToString())
            .Add("claimedObject", $"{receipt.Bucket}/{receipt.Key}")
            .Add("claimedVersionId", receipt.VersionId)
            .Add("claimedRetainUntil", Format(receipt.RetainUntil));
        return new Verdict(Judge(until, receipt.RetainUntil), facts);
    }

    private static string Judge(DateTimeOffset until, DateTimeOffset retention) =>
        $"The receipt is valid: nobody can delete its blobs before {HumanText.Time(until)}. "
        + (until < retention ? $"It does not cover the rest of the retention, to {HumanText.Time(retention)}. " : "")
        + "That the blobs hold the object is the server's claim.";

    private static long LastTime => DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>Verifies one proof and returns the end epoch of the permanent copy, ignoring any deletable copy that ends later.</summary>
    private static (AvailabilityStatement, Epoch) Verify(byte[] bytes, LightClient client)
    {
        try
        {
            AvailabilityProof proof = BcsFormat.FromBytes<AvailabilityProof>(bytes);
            AvailabilityStatement statement = client.Verify(proof, proof.Evidence.BlobId);
            return proof.Evidence.Value is { Invalid: false, PermanentEnd: { } end } && end > statement.Epoch
                ? (statement, end)
                : throw new CommandFailedException(
                    $"The blob {statement.BlobId} is not permanent.", "Its proof is valid: the ledger says so.");
        }
        catch (InvalidProofException ex) when (ex.Fault == ProofFault.WrongNetwork)
        {
            throw new CommandFailedException(ex.Message, "Choose the genesis of the receipt's network with --genesis.");
        }
        catch (Exception ex) when (ex is InvalidProofException or ProtocolException)
        {
            throw new CommandFailedException(ex.Message, Forged);
        }
    }

    private static string Format(DateTimeOffset time) => $"{time.UtcDateTime:s}Z";
}
