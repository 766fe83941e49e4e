namespace Walrus.Client.Text;

/// <summary>Guesses what a user meant to type.</summary>
internal static class Spelling
{
    /// <summary>Returns the name that is most similar to a string, or null if none is similar enough.</summary>
    public static string? FindClosest(string text, IEnumerable<string> names)
    {
        int letters = text.TrimStart('-').Length;
        int most = letters < 2 ? 0 : (letters + 2) / 3;
        return names.Select(name => (Name: name, Distance: Distance(text, name))).Where(found => found.Distance <= most)
            .OrderBy(static found => found.Distance).FirstOrDefault().Name;
    }

    /// <summary>Computes the Levenshtein distance between two strings.</summary>
    public static int Distance(string from, string to)
    {
        int[] row = [.. Enumerable.Range(0, to.Length + 1)];
        for (int i = 1; i <= from.Length; i++)
        {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= to.Length; j++)
            {
                int replaced = diagonal + (from[i - 1] == to[j - 1] ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.Min(replaced, 1 + Math.Min(row[j], row[j - 1]));
            }
        }

        return row[^1];
    }
}
