using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Blobs;

/// <summary>The <c>--encoding</c> option of the commands that turn files into blobs.</summary>
internal static class EncodingOption
{
    public static Option<string> Create() =>
        Create("The blob's encoding; full by default. Balanced takes half of the space, and compact a third. They need more nodes.");

    public static Option<string> Create(string description) => new Option<string>("--encoding")
    {
        Description = description,
        HelpName = "full|balanced|compact",
    }.Accept(static text => EncodingNames.Find(text) is not null, "full, balanced or compact");

    public static EncodingType Read(ParseResult parsed, Option<string> option) => Find(parsed, option) ?? EncodingType.RS2;

    public static EncodingType? Find(ParseResult parsed, Option<string> option) => EncodingNames.Find(parsed.GetValue(option));
}
