using System.CommandLine;
using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Command = System.CommandLine.Command;

namespace Walrus.Cli.Objects;

/// <summary>The commands for the attributes that an owner attaches to a blob object.</summary>
internal static class AttributeCommands
{
    public static Command CreateGet(CommandConsole console)
    {
        Argument<string> blob = Blob();
        return new Command("get-blob-attribute", "Shows the attributes of a blob object.") { blob }
            .Asks(console, async (gateway, parsed, cancellationToken) =>
            {
                LedgerBlob found = await gateway.Ledger.RequireBlobAsync(ObjectId.Parse(parsed.GetValue(blob)!), cancellationToken);
                return new Report(output => WriteText(output, found), json => WriteJson(json, found));
            });
    }

    public static Command CreateSet(CommandConsole console)
    {
        Argument<string> blob = Blob();
        Option<string[]> attributes = new("--attr")
        {
            Description = "A name and a value. Can be given more than once.",
            HelpName = "KEY> <VALUE",
            AllowMultipleArgumentsPerToken = true,
            Arity = ArgumentArity.OneOrMore,
            Required = true,
        };
        attributes.Validators.Add(static result =>
        {
            if (result.Tokens.Count % 2 != 0)
                result.AddError("--attr takes a name and a value. Put the object id before it.");
        });
        return new Command("set-blob-attribute", "Sets attributes of a blob object.") { blob, attributes }
            .Signs(console, async (session, parsed, cancellationToken) =>
            {
                ObjectId id = ObjectId.Parse(parsed.GetValue(blob)!);
                await session.SubmitAsync(
                    parsed.GetValue(attributes)!.Chunk(2).Select(pair => new SetAttribute(id, pair[0], pair[1])), cancellationToken);
                return Done("Attributes set.");
            });
    }

    public static Command CreateRemoveFields(CommandConsole console)
    {
        Argument<string> blob = Blob();
        Option<string[]> keys = new("--keys")
        {
            Description = "Names of the attributes.",
            HelpName = "KEY",
            AllowMultipleArgumentsPerToken = true,
            Arity = ArgumentArity.OneOrMore,
            Required = true,
        };
        return new Command("remove-blob-attribute-fields", "Removes some attributes of a blob object.") { blob, keys }
            .Signs(console, async (session, parsed, cancellationToken) =>
            {
                ObjectId id = ObjectId.Parse(parsed.GetValue(blob)!);
                await session.SubmitAsync(parsed.GetValue(keys)!.Select(key => new RemoveAttribute(id, key)), cancellationToken);
                return Done("Attributes removed.");
            });
    }

    public static Command CreateRemove(CommandConsole console)
    {
        Argument<string> blob = Blob();
        return new Command("remove-blob-attribute", "Removes all attributes of a blob object.") { blob }
            .Signs(console, async (session, parsed, cancellationToken) =>
            {
                await session.SubmitAsync([new TakeAttributes(ObjectId.Parse(parsed.GetValue(blob)!))], cancellationToken);
                return Done("Attributes removed.");
            });
    }

    private static Argument<string> Blob() => new Argument<string>("BLOB_OBJ_ID") { Description = "The blob object." }.AcceptObjectId();

    private static Report Done(string text) => new(output => output.WriteLine(text), static json =>
    {
        json.WriteStartObject();
        json.WriteEndObject();
    });

    private static void WriteText(TextWriter output, LedgerBlob blob)
    {
        if (blob.Attributes.Length == 0)
            return;
        FieldReport report = new();
        foreach ((string name, string value) in blob.Attributes)
            report.Add(name.Visible(), value);
        report.WriteText(output);
    }

    /// <summary>Writes the attributes in the official CLI's format, which nests a list of entries in a map inside an object.</summary>
    private static void WriteJson(Utf8JsonWriter json, LedgerBlob blob)
    {
        json.WriteStartObject();
        if (blob.Attributes.Length > 0)
        {
            json.WriteStartObject("attribute");
            json.WriteStartObject("metadata");
            json.WriteStartArray("contents");
            foreach ((string name, string value) in blob.Attributes)
                new FieldReport().Add("key", name).Add("value", value).WriteJson(json);
            json.WriteEndArray();
            json.WriteEndObject();
            json.WriteEndObject();
        }

        json.WriteEndObject();
    }
}
