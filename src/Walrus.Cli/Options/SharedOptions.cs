using System.CommandLine;
using Walrus.Core.Parameters;

namespace Walrus.Cli.Options;

/// <summary>Options and arguments that several commands share.</summary>
internal static class SharedOptions
{
    /// <summary>The number of shards in the public networks.</summary>
    public const int PublicShards = 1000;

    public const string JsonName = "--json";

    /// <summary>Creates the option that prints the result as JSON. Every command supports it.</summary>
    public static Option<string> Json() => Flag.Create(JsonName, "Print the result as JSON.");

    public static bool WantsJson(this ParseResult parsed) => parsed.Has(parsed.GlobalOption(JsonName));

    /// <summary>
    /// Finds an option of the root command. These options cannot be static fields, because an option keeps every command tree alive that it
    /// has been added to.
    /// </summary>
    public static Option<string> GlobalOption(this ParseResult parsed, string name) =>
        (Option<string>)parsed.RootCommandResult.Command.Options.First(option => option.Name == name);

    /// <summary>Creates a required option for the number of shards.</summary>
    public static Option<string> RequiredShards() => Shards("Shards of the network, 4 to 1000.", required: true);

    /// <summary>Creates an option for the number of shards, for a command that can determine the number if it is omitted.</summary>
    public static Option<string> OptionalShards() =>
        Shards(
            $"Shards of the network, 4 to 1000; those of the gateway's network if not given, or {PublicShards} without a gateway.",
            required: false);

    /// <summary>Creates the argument for the file that a command operates on.</summary>
    public static Argument<string> File(string description) => new Argument<string>("FILE") { Description = description }.AcceptFile();

    /// <summary>Creates the flag that skips the confirmation prompt.</summary>
    public static Option<string> Yes() => Flag.Create("--yes", "Do not ask for confirmation.");

    /// <summary>Creates the option for the blob object that a command operates on.</summary>
    public static Option<string> BlobObject() =>
        new Option<string>("--blob-obj-id")
        {
            Description = "The blob object, as `walrus list-blobs` shows it.",
            HelpName = "ID",
            Required = true,
        }.AcceptObjectId();

    /// <summary>Returns the encoding parameters for the specified number of shards.</summary>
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
