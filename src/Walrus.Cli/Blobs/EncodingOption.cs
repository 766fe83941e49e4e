using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Blobs;

/// <summary>The <c>--encoding</c> option of the commands that turn a file into a blob.</summary>
internal static class EncodingOption
{
    public static Option<string> Create() => new Option<string>("--encoding")
    {
        Description = "The blob's encoding; full by default. A compact blob takes a third of the space, but storing it needs every node.",
        HelpName = "full|compact",
    }.Accept(static text => EncodingNames.Find(text) is not null, "full or compact");

    public static EncodingType Read(ParseResult parsed, Option<string> option) =>
        parsed.GetValue(option) is { } name ? EncodingNames.Find(name)!.Value : EncodingType.RS2;
}
