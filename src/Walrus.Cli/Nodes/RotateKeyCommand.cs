using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Ledger.Commands;
using Command = System.CommandLine.Command;

namespace Walrus.Cli.Nodes;

/// <summary>
/// <c>walrus node rotate-key</c>: creates a new BLS key, which the running server starts to use once a committee includes it.
/// </summary>
internal static class RotateKeyCommand
{
    public static Command Create(CommandConsole console)
    {
        Argument<string> name = NodeOptions.NodeArgument();
        Option<string> keys = new("--keys") { Description = "The key folder of the node's server.", HelpName = "DIR", Required = true };
        Command command = new("rotate-key", "Gives a storage node a new BLS key, from the next committee on.") { name, keys };
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            NodeOperator owner = await NodeOperator.OpenAsync(gateway, parsed.GetValue(keys), console, cancellationToken);
            RegisteredNodeBody node = NodeOperator.Require(await owner.ReadMarketAsync(cancellationToken), parsed.GetValue(name)!);
            AccountSession account = owner.Require(node);
            owner.RequireProtocolKey(node.Name);

            // Write the key to disk before announcing it on the ledger.
            (BlsSecretKey key, string? file) = owner.Keys.Rotate(node.Name);
            Epoch now = (await gateway.Ledger.GetInfoAsync(cancellationToken)).Epoch;
            ReadOnlyMemory<byte> proof = ProofOfPossession.Prove(key, now, account.Account.Address).Bytes;
            await account.SubmitAsync([new SetNextBlsKey(node.Id, key.PublicKey, proof)], cancellationToken);

            await console.Error.WriteLineAsync(
                "Back up the new key file, and keep the earlier ones. The server needs no restart.", CancellationToken.None);
            return new FieldReport().Add("nodeId", node.Id.ToString()).Add("publicKey", key.PublicKey.ToString()).Add("file", file)
                .Add("effectiveEpoch", (long)(await owner.ReadMarketAsync(cancellationToken)).Body.EffectiveEpoch);
        });
    }
}
