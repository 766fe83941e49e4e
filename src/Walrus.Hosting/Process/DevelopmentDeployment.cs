using System.CommandLine;
using Walrus.Client.Http;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Evm.Sending;
using Walrus.Hosting.Parts;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Networks;

namespace Walrus.Hosting.Process;

/// <summary>
/// Deploys the contracts for <c>AddAnvil</c>, whose package contains the server but not the <c>walrus</c> command. This command is hidden
/// because it trusts the gateway. Users should run <c>walrus evm deploy</c> instead.
/// </summary>
internal static class DevelopmentDeployment
{
    // The trusting period is long, so that the light client does not freeze when a development network is offline for a long time or its
    // clock is advanced.
    private const ulong TrustingPeriod = 3650 * 24 * 60 * 60, MaxProofAge = 60 * 60;

    public static Command CreateCommand()
    {
        Argument<string> gateway = new("GATEWAY"), chain = new("CHAIN"), key = new("KEY-FILE");
        Command command = new("deploy-for-development") { gateway, chain, key };
        command.Hidden = true;
        command.SetAction(async (parsed, cancellationToken) =>
        {
            try
            {
                await DeployAsync(
                    new Uri(parsed.GetRequiredValue(gateway)), new Uri(parsed.GetRequiredValue(chain)),
                    EvmKey.Load(parsed.GetRequiredValue(key)), cancellationToken);
                return 0;
            }
            catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
            {
                await Console.Error.WriteLineAsync(ex.Message, CancellationToken.None);
                return ServerFailure.ExitCode;
            }
        });
        return command;
    }

    private static async Task DeployAsync(Uri gateway, Uri chainUrl, EvmKey key, CancellationToken cancellationToken)
    {
        using HttpClient http = new(HttpHandlers.Create()) { BaseAddress = gateway };
        LedgerClient ledger = new(http);
        Genesis genesis = await ledger.GetGenesisAsync(cancellationToken);
        Checkpoint checkpoint = await ledger.GetCheckpointAsync(cancellationToken);
        CommitteeRoster signers = checkpoint.Header.Epoch.Value is > 1 and var epoch
            ? (await ledger.GetHandoverAsync(new Epoch(epoch - 1), cancellationToken)).Next
            : CommitteeRoster.First(genesis);

        using Chain chain = new(chainUrl, TimeSpan.FromSeconds(30));
        TransactionSender sender = new(chain, await chain.GetIdAsync(cancellationToken), key, SenderOptions.Default, TimeProvider.System);
        LightClientTerms terms = new(NetworkId.Of(genesis).Bytes, genesis.EpochDurationMs, TrustingPeriod, MaxProofAge);
        Receipt client = await sender.TransactAsync(LightClientContract.Deploy(terms, checkpoint, signers), _ => { }, cancellationToken);
        Receipt escrow = await sender.TransactAsync(EscrowContract.Deploy(client.Contract!.Value), _ => { }, cancellationToken);
        Console.WriteLine($"The light client is at {client.Contract}, and the escrow at {escrow.Contract}.");
    }
}
