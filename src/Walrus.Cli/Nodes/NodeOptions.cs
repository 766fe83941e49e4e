using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Nodes;

/// <summary>Options that identify a storage node.</summary>
internal static class NodeOptions
{
    /// <summary>Creates the option for a node's id on the ledger.</summary>
    public static Option<string> Id() =>
        new Option<string>("--node-id")
        {
            Description = "The storage node, as `walrus info committee` shows it.",
            HelpName = "ID",
            Required = true,
        }.AcceptObjectId();

    /// <summary>
    /// Creates the option for the URL at which clients and other nodes reach a node. The server has an option with the same name.
    /// </summary>
    public static Option<string> PublicUrl() =>
        new Option<string>("--public-url") { Description = "URL at which the node is reached.", HelpName = "URL", Required = true }
            .Accept(static text => NetworkOptions.Find(text) is not null, NetworkOptions.UrlForm);

    public static Argument<string> NodeArgument() => new("NODE") { Description = "Name or id of the node, as `walrus status` shows it." };

    public static Argument<string> UrlArgument(string description) => new Argument<string>("URL") { Description = description }
        .Accept(static text => NetworkOptions.Find(text) is not null, NetworkOptions.UrlForm);

    public static Option<string> Capacity(string otherwise) =>
        new Option<string>("--capacity") { Description = $"Encoded bytes that it may store; {otherwise} if not given.", HelpName = "BYTES" }
            .Accept(static text => Quantity.TryParseSize(text, out long bytes) && bytes > 0, "a size such as 500GB");

    public static ulong? Size(this ParseResult parsed, Option<string> option) =>
        parsed.GetValue(option) is { } text && Quantity.TryParseSize(text, out long bytes) ? (ulong)bytes : null;

    /// <summary>
    /// Returns whether two URLs refer to the same listener. The scheme is ignored, because it changes when a node enables TLS.
    /// </summary>
    public static bool IsSameAddress(string first, string second) =>
        NetworkOptions.Find(first) is { } one && NetworkOptions.Find(second) is { } other
        && (one.Host, one.Port, one.AbsolutePath.TrimEnd('/')) == (other.Host, other.Port, other.AbsolutePath.TrimEnd('/'));

    /// <summary>Returns the node id that the user specified.</summary>
    public static ObjectId Node(this ParseResult parsed, Option<string> id) => ObjectId.Parse(parsed.GetValue(id)!);

    /// <summary>Gets the node's record from the ledger.</summary>
    /// <exception cref="CommandFailedException">There is no such node.</exception>
    public static async Task<LedgerNode> RequireNodeAsync(this AccountSession session, ObjectId id, CancellationToken cancellationToken)
    {
        CommandFailedException missing =
            new($"There is no storage node {id}.", "`walrus info committee` lists the storage nodes of this epoch.");
        try
        {
            return await session.Gateway.Ledger.GetNodeAsync(id, cancellationToken) ?? throw missing;
        }
        catch (LedgerApiException ex) when (ex.Code == System.Net.HttpStatusCode.NotFound)
        {
            throw missing;
        }
    }
}
