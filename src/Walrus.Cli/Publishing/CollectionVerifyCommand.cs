using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Json;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Sdk;

namespace Walrus.Cli.Publishing;

/// <summary>
/// <c>walrus collection verify ID [DIR]</c>: shows that a collection is still stored, and that a folder is that version. It runs every
/// check even if one fails, and prints the findings before the error.
/// </summary>
internal sealed class CollectionVerifyCommand(CommandConsole console)
{
    private readonly Argument<string> _id = CollectionCommand.Id();
    private readonly Argument<string?> _folder = new("DIR")
    {
        Description = "A folder to compare it with.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly FolderOptions _files = new();

    public Command Create()
    {
        Command command = new("verify", "Checks that a collection is certified, reads every byte, and compares it with a folder.")
        {
            _id, _folder, _files.Ignore, _files.FollowLinks,
        };
        return new ClientOptions(AccountUse.Reads) { Encryption = CollectionCommand.Key() }.Runs(command, console, VerifyAsync);
    }

    private static void CheckCertified(CollectionStatus status, Findings findings)
    {
        string? fault = status.MissingBlobs > 0 ? $"{status.MissingBlobs} of its {status.Blobs} blobs have expired or were deleted" : null;
        findings.Add("certified", fault, $"yes, until {HumanText.Time(status.ExpiresOn)}, epoch {status.EndEpoch}");
        findings.Json.AddLifetimeJson(status);
    }

    /// <summary>The network is built to lose a third of its nodes, so fewer failures are named, but are no fault.</summary>
    private static void CheckChallenge(NetworkStatusBody network, Findings findings)
    {
        LastChallengeBody? last = network.LastChallenge;
        findings.Text.Add("challenge", last?.Describe() ?? network.NoChallenges ?? "None has counted in the last 30 epochs.");
        findings.Json.AddObject("challenge", last is null ? null : new FieldReport()
            .Add("epoch", last.Epoch).Add("passed", last.Passed).Add("partial", last.Partial).Add("failed", last.Failed));
        if (last is not null && 2 * last.Failed.Length > last.Passed + last.Partial.Length)
            findings.Faults.Add($"more than a third of the nodes failed the storage challenge of epoch {last.Epoch}");
    }

    private static void CheckFolder(FolderDifferences differences, Findings findings)
    {
        (string Kind, string[] Paths)[] kinds =
            [("changed", differences.Changed), ("missing", differences.Missing), ("extra", differences.Extra)];
        string[] named = [.. from kind in kinds where kind.Paths is not [] select $"{kind.Kind}: {DeletedCollection.NameSome(kind.Paths)}"];
        string? fault = named is [] ? null : $"the folder differs ({string.Join("; ", named)})";
        // The folder's own ignore rules could hide any file, so the result names what was not compared.
        string[] leftOut = differences.LeftOut;
        findings.Add("matches", fault, leftOut is [] ? "yes, the folder has exactly its files" : "yes, apart from what is left out");
        findings.Text.Add("left out", leftOut is [] ? null : DeletedCollection.NameSome(leftOut));
        findings.Json.Add("leftOut", leftOut);
        foreach ((string kind, string[] paths) in kinds)
            findings.Json.Add(kind, paths);
    }

    private async Task<IReport> VerifyAsync(ClientSession session, ParseResult parsed, CancellationToken cancellationToken)
    {
        BlobId id = CollectionCommand.IdOf(parsed, _id);
        FolderScan? scan = parsed.GetValue(_folder) is { } folder ? _files.Scan(folder, parsed) : null;
        WalrusCollectionClient collections = session.Walrus.Collections;
        (CollectionStatus status, WalrusCollection? found) = await collections.InspectAsync(id, cancellationToken);
        WalrusCollection collection = found ?? throw new CommandFailedException($"Blob {id} is not a collection.", "Check the id.");
        session.RequirePrivateIfKeyed(collection);
        if (scan is not null)
            collections.RequireKey(collection);

        Findings findings = new(id);
        CheckCertified(status, findings);
        await CheckBytesAsync(collection, status, scan, findings, cancellationToken);
        CheckChallenge(
            await session.Gateway.Ledger.GetJsonAsync("/v1/network/status", ApiJson.Read<NetworkStatusBody>, cancellationToken), findings);

        Report report = new(findings.Text.WriteText, findings.Json.Add("faults", findings.Faults).WriteJson);
        if (findings.Faults is [])
            return report;
        console.Write(report, parsed.WantsJson());
        throw new CommandFailedException(
            $"Collection {id} does not verify: {string.Join("; ", findings.Faults)}.",
            "`walrus download --update` repairs a folder, and `walrus health` shows the nodes. Publishing again restores lost blobs.");
    }

    private async Task CheckBytesAsync(
        WalrusCollection collection, CollectionStatus status, FolderScan? scan, Findings findings, CancellationToken cancellationToken)
    {
        using TransferLine line = new(console, "Verifying");
        using CollectionAudit audit = collection.CreateAudit(line);
        FolderDifferences? differences = null;
        // A gateway may still have bytes in its cache, so the word of the nodes counts even if the read would succeed.
        string? fault = status.UnreadableBlobs > 0 ? $"too few nodes have {status.UnreadableBlobs} of its {status.Blobs} blobs" : null;
        try
        {
            string? digest = collection.IsLocked ? null : await collection.GetContentDigestAsync(cancellationToken);
            findings.Text.Add("content digest", digest);
            findings.Json.Add("contentDigest", digest);
            differences = scan is null ? null : await audit.CompareAsync(scan, cancellationToken);
            if (fault is null)
                await audit.ReadAllAsync(cancellationToken);
        }
        catch (WalrusException ex) when (ex.Error != WalrusError.PaymentRequired)
        {
            fault ??= $"its bytes cannot be read ({ex.Message.TrimEnd('.')})";
        }

        findings.Add("readable", fault, $"yes, every {(collection.IsLocked ? "encrypted blob" : "file")} was read and verified");
        if (differences is not null)
            CheckFolder(differences, findings);
    }

    private sealed class Findings(BlobId id)
    {
        public FieldReport Text { get; } = new FieldReport().Add("id", id.ToString());

        public FieldReport Json { get; } = new FieldReport().Add("id", id.ToString());

        public List<string> Faults { get; } = [];

        /// <summary>Records a check, which has passed if it has no fault.</summary>
        public void Add(string check, string? fault, string passed)
        {
            Text.Add(check, fault is null ? passed : $"no, {fault}");
            Json.Add(check, fault is null);
            if (fault is not null)
                Faults.Add(fault);
        }
    }
}
