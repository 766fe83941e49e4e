using Walrus.Client.Text;

namespace Walrus.Client.Health;

/// <summary>
/// What happens, in a few words and without a period. It may begin with <c>{node}</c> or <c>{disk}</c>, which stand for the name of the
/// affected one. Anyone may see it, so it contains no host names or paths.
/// </summary>
internal sealed record ProblemTitle(string Present, string Past)
{
    private static readonly (string Placeholder, string Unnamed)[] Subjects =
        [("{node}", "A node"), ("{disk}", "A disk"), ("{subject}", "The server")];

    /// <summary>Returns a title such as "node-3 is down", or "A node is down" if the subject is null.</summary>
    public string InPresent(string? subject = null) => Fill(Present, subject);

    /// <summary>Returns a title such as "node-3 was down", or "A node was down" if the subject is null.</summary>
    public string InPast(string? subject = null) => Fill(Past, subject);

    private static string Fill(string title, string? subject)
    {
        foreach ((string placeholder, string unnamed) in Subjects)
        {
            if (title.StartsWith(placeholder, StringComparison.Ordinal))
                return (subject?.AsName() ?? unnamed) + title[placeholder.Length..];
        }

        return title;
    }
}
