using System.CommandLine;
using Walrus.Core.Parameters;

namespace Walrus.Cli.Options;

/// <summary>Options and arguments that several commands have.</summary>
internal static class SharedOptions
{
    /// <summary>Shards of the public networks.</summary>
    public const int PublicShards = 1000;

    /// <summary>Print JSON; every command has it.</summary>
    public static readonly Option<string> Json = Flag.Create("--json", "Print the result as JSON.");

    /// <summary>The number of shards, which is required.</summary>
    public static Option<string> RequiredShards() => Shards("Shards of the network, 4 to 1000.", required: true);

    /// <summary>The number of shards, for a command that finds it out if it is not given.</summary>
    public static Option<string> OptionalShards() =>
        Shards(
            $"Shards of the network, 4 to 1000; those of the gateway's network if not given, or {PublicShards} without a gateway.",
            required: false);

    /// <summary>The file that a command works on.</summary>
    public static Argument<string> File(string description) => new Argument<string>("FILE") { Description = description }.AcceptFile();

    /// <summary>Skips the confirmation.</summary>
    public static Option<string> Yes() => Flag.Create("--yes", "Do not ask for confirmation.");

    /// <summary>The blob object that a command works on.</summary>
    public static Option<string> BlobObject() =>
        new Option<string>("--blob-obj-id")
        {
            Description = "The blob object, as `walrus list-blobs` shows it.",
            HelpName = "ID",
            Required = true,
        }.AcceptObjectId();

    /// <summary>The parameters that the number of shards stands for.</summary>
    public static RedStuffParameters Parameters(this ParseResult parsed, Option<string> shards) =>
        new((int)parsed.Number(shards, PublicShards));

    private static Option<string> Shards(string description, bool required)
    {
        Option<string> option =
            NumberOption.Create("--n-shards", "N", description, RedStuffParameters.MinShards, RedStuffParameters.MaxShards);
        option.Required = required;
        return option;
    }
}
