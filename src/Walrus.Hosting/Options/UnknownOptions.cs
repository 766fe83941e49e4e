using Microsoft.Extensions.Configuration;

namespace Walrus.Hosting.Options;

/// <summary>Finds misspelt options in files and variables. One that is ignored may be the one that keeps people out.</summary>
internal static class UnknownOptions
{
    private const string Section = "Walrus";

    // AppHost's own, which the servers that it starts inherit.
    private static readonly string[] OfAppHost = ["Topology", "Image"];

    /// <summary>Accepts the keys of <see cref="ServerOption.All"/>, in upper and lower case alike.</summary>
    /// <exception cref="OptionException">There is another one. The message names the nearest, and no value.</exception>
    public static void Refuse(IConfiguration configuration)
    {
        string[] known = [.. ServerOption.All.Select(static option => option.Key[(Section.Length + 1)..])];
        string? unknown = configuration.GetSection(Section).AsEnumerable(makePathsRelative: true)
            .Where(static setting => setting.Key.Length > 0 && setting.Value is not null)
            .Select(static setting => setting.Key)
            .FirstOrDefault(key => !known.Concat(OfAppHost).Contains(key, StringComparer.OrdinalIgnoreCase));
        if (unknown is null)
            return;
        string nearest = known.MinBy(key => Distance(key.ToUpperInvariant(), unknown.ToUpperInvariant()))!;
        throw new OptionException(
            $"{Section}:{unknown}: there is no such option. "
                + $"The closest match is {Section}:{nearest}, or {Section}__{nearest} in the environment. See --help.");
    }

    /// <summary>How many characters must be added, removed or replaced to make one word of the other.</summary>
    private static int Distance(string one, string other)
    {
        int[] row = [.. Enumerable.Range(0, other.Length + 1)];
        for (int i = 0; i < one.Length; i++)
        {
            int diagonal = row[0]++;
            for (int j = 0; j < other.Length; j++)
            {
                int replaced = diagonal + (one[i] == other[j] ? 0 : 1);
                diagonal = row[j + 1];
                row[j + 1] = Math.Min(replaced, Math.Min(row[j], row[j + 1]) + 1);
            }
        }

        return row[^1];
    }
}
