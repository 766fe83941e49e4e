using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Client.Text;
using Walrus.Ledger.Committees;

namespace Walrus.Cli.Nodes;

/// <summary>The options for a storage node's price and capacity votes.</summary>
internal sealed class VoteOptions
{
    private readonly Option<string> _storage =
        Price("--storage-price", "Vote for this price of storage, in FROST per MiB of encoded size and epoch.");
    private readonly Option<string> _write = Price("--write-price", "Vote for this price of writing, in FROST per MiB of encoded size.");
    private readonly Option<string> _read = Price("--read-price", "Vote for this price of reading, in FROST per MiB.");
    private readonly Option<string> _capacity =
        new Option<string>("--node-capacity") { Description = "Encoded bytes that the node is willing to store.", HelpName = "BYTES" }
            .Accept(static text => Quantity.TryParseSize(text, out long bytes) && bytes > 0, "a size such as 500GB");

    private Option[] All => [_storage, _write, _read, _capacity];

    /// <summary>Adds the options to a command.</summary>
    /// <param name="required">Whether at least one of the options must be specified.</param>
    public void AddTo(Command command, bool required)
    {
        foreach (Option option in All)
            command.Options.Add(option);
        command.Validators.Add(result =>
        {
            if (required && All.All(option => result.GetResult(option) is null))
                result.AddError(
                    $"Specify what to vote for: {string.Join(", ", All[..^1].Select(static option => option.Name))} or {All[^1].Name}.");
        });
    }

    /// <summary>Applies the specified options to the votes, and leaves the other votes unchanged.</summary>
    public NodeVotes Change(ParseResult parsed, NodeVotes votes) => new(
        (ulong)parsed.Number(_storage, (long)votes.StoragePrice),
        (ulong)parsed.Number(_write, (long)votes.WritePrice),
        (ulong)parsed.Number(_read, (long)votes.ReadPrice),
        parsed.GetValue(_capacity) is { } text && Quantity.TryParseSize(text, out long bytes) ? (ulong)bytes : votes.NodeCapacity);

    private static Option<string> Price(string name, string description) =>
        NumberOption.Create(name, "FROST", description, 0, long.MaxValue);
}
