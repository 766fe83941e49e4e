using Walrus.Client.Text;

namespace Walrus.Client.Json;

/// <summary>Says why a node has not proven its shards. Every page, command, incident and message takes its words from here.</summary>
/// <param name="Refuted">The unproven shards whose answers the other nodes disputed.</param>
/// <param name="HasAnswered">Whether the node answered the challenge, or null if that is no longer known.</param>
internal readonly record struct ProofCause(int Shards, int Unproven, int Refuted, bool? HasAnswered)
{
    private int Missing => Unproven - Refuted;

    /// <summary>A node that answers leaves out each shard that lacks data.</summary>
    private bool? LackedData => Missing < Shards ? true : HasAnswered;

    /// <summary>Returns the reason in a few words, such as "lacked data".</summary>
    public string Describe()
    {
        string missing = LackedData switch { true => "lacked data", false => "no answer", null => "no answer, or lacked data" };
        return Refuted == 0 ? missing : Missing == 0 ? "answers refuted" : $"{missing}, and answers refuted";
    }

    /// <summary>Returns the reason in whole sentences.</summary>
    public string Explain()
    {
        string refuted = $"The other nodes refuted its answers for {DescribeShare(Refuted)}.";
        string missing = LackedData switch
        {
            true => $"It answered, but lacked data in {DescribeShare(Missing)}.",
            false => "It gave no answer.",
            null => "It gave no answer, or lacked data in all its shards.",
        };
        return Refuted == 0 ? missing : Missing == 0 ? refuted : $"{missing} {refuted}";
    }

    private string DescribeShare(int count) => count == Shards ? "all its shards" : $"{count} of its {HumanText.Count(Shards, "shard")}";
}
