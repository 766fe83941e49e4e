using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Auditing;
using Walrus.Client.Files;
using Walrus.Ledger.Networks;

namespace Walrus.Cli.Verification;

/// <summary><c>walrus verify challenge FILE</c>: explains why each shard was or was not paid after an epoch's challenge.</summary>
internal static class VerifyChallengeCommand
{
    public static Command Create(CommandConsole console)
    {
        Argument<string> file = SharedOptions.File("The transcript, as GET /v1/challenges/EPOCH of a gateway returns it.");
        Option<string> genesis =
            new("--genesis") { Description = "File with the genesis of the expected network.", HelpName = "FILE" };
        Command command =
            new("challenge", "Recomputes an epoch's storage challenge, and says for each shard why it was paid or not.") { file, genesis };
        command.SetAction(parsed => Gateway.Run(_ =>
        {
            ChallengeTranscript transcript = EvidenceFiles.Read(parsed.GetValue(file)!, LedgerFiles.ReadTranscript);
            if (parsed.GetValue(genesis) is { } path)
                RequireNetwork(transcript, EvidenceFiles.ReadGenesis(path));
            console.Write(new Verdict("The transcript is valid.", new ChallengeReport(Verify(transcript))), parsed.WantsJson());
            return Task.CompletedTask;
        }));
        return command;
    }

    private static void RequireNetwork(ChallengeTranscript transcript, Genesis genesis)
    {
        // Accept a transcript without a challenge chain end. The network may have switched to committee ordering, which does not use that
        // chain.
        bool chainFits = transcript.ChallengeChainEnd == genesis.ChallengeChainEnd || transcript.ChallengeChainEnd == default;
        if (transcript.NetworkId != NetworkId.Of(genesis).Bytes || !chainFits)
            throw new CommandFailedException(
                $"The transcript is for network {new NetworkId(transcript.NetworkId)}, not {NetworkId.Of(genesis)}.",
                "Choose the genesis of this network with --genesis.");
    }

    private static ChallengeAuditReport Verify(ChallengeTranscript transcript)
    {
        try
        {
            return ChallengeAudit.Verify(transcript);
        }
        catch (ChallengeAuditException exception)
        {
            throw new CommandFailedException(exception.Message, "The transcript is not valid: it is forged or damaged.");
        }
    }
}
