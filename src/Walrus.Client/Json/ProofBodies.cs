using System.ComponentModel;
using Walrus.Client.Text;

namespace Walrus.Client.Json;

/// <summary>The shards that a member did not prove in its last storage challenge.</summary>
internal sealed record FailedProofBody(
    uint Epoch,
    [Description("Its shards in that epoch.")] int Shards,
    int Unproven,
    [Description("The unproven shards whose answers the other nodes disputed.")] int Refuted,
    [Description("Whether it has since been rebuilt, or has passed a rehearsal. It is then no longer a problem.")] bool IsRepaired = false,
    [OmitNull, Description("Whether it answered at all. Absent if that is no longer known.")] bool? HasAnswered = null)
{
    /// <summary>Returns the command that checks a node's data. A name that a shell would interpret is left out.</summary>
    public static string FormatRehearsal(string node)
    {
        bool isPlain = node is [not '-', ..] && node.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_');
        return $"`walrus node rehearse {(isPlain ? node : "NAME")}`";
    }

    /// <summary>Returns what to print after the node's name.</summary>
    public string Describe() => $"has not proven {Unproven} of its shards in the storage challenge of epoch {Epoch}.";

    public ProofCause GetCause() => new(Shards, Unproven, Refuted, HasAnswered);

    public string DescribeCause() => GetCause().Explain();

    /// <param name="isOwn">Whether the node runs in the reader's cluster.</param>
    /// <param name="isRunning">Whether the node responds now.</param>
    public string Advise(string node, bool isOwn, bool isRunning)
    {
        string rehearse = $"{FormatRehearsal(node)} on the server, which checks its data and ends the warning if that is complete.";
        return this switch
        {
            { IsRepaired: true } => "It has been repaired since, and can prove its data in the next challenge.",
            _ when !isOwn => "Tell its operator. The warning ends when it passes a challenge, or leaves the committee.",
            { Refuted: > 0 } => (isRunning ? "" : "Start it. ")
                + "Check its disk and its log, and that the other nodes reach it at its URL. The warning ends when it passes a challenge.",
            _ when !isRunning => $"Start it. Then run {rehearse}",
            { HasAnswered: true } => $"Check its disk. It rebuilds the data from the other nodes. Then run {rehearse}",
            _ => $"It is running now. Run {rehearse}",
        };
    }
}

/// <summary>The result of the last storage challenge that counted.</summary>
internal sealed record LastChallengeBody(
    uint Epoch,
    [Description("The number of nodes that proved all their shards.")] int Passed,
    [Description("The nodes that proved at least half of their shards, but not all.")] string[] Partial,
    string[] Failed)
{
    public string Describe() => $"In epoch {Epoch}, {HumanText.Series(ListClauses())}.";

    public string[] ListClauses()
    {
        string?[] clauses =
        [
            $"{(Partial is [] && Failed is [] && Passed > 1 ? "all " : "")}{HumanText.Count(Passed, "node")} passed the storage challenge",
            Partial is [] ? null : $"{HumanText.Names(Partial)} proved only some shards",
            Failed is [] ? null : $"{HumanText.Names(Failed)} failed",
        ];
        return [.. clauses.OfType<string>()];
    }
}
