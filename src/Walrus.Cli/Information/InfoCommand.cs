using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;

namespace Walrus.Cli.Information;

/// <summary><c>walrus info</c>: shows a network's state, limits and prices.</summary>
internal static class InfoCommand
{
    private const string All = "all";

    public static Command Create(CommandConsole console)
    {
        string[] names = [All, .. InfoSection.Named.Select(static section => section.Name)];
        Argument<string> name =
            new Argument<string>("SECTION") { Description = $"One of {string.Join(", ", names)}.", Arity = ArgumentArity.ZeroOrOne }
                .Accept(names.Contains, string.Join(", ", names));
        return new Command("info", "Shows the network's epoch, sizes and prices.") { name }
            .Asks(console, async (gateway, parsed, cancellationToken) =>
            {
                NetworkDetails network = await gateway.Ledger.GetDetailsAsync(cancellationToken);
                return parsed.GetValue(name) switch
                {
                    null => InfoSection.Together(InfoSection.Usual, network),
                    All => InfoSection.Together(InfoSection.All, network),
                    string one => InfoSection.Named.Single(section => section.Name == one).Alone(network),
                };
            });
    }
}
