namespace Walrus.S3.Access;

/// <summary>Text in a policy, with the wildcards <c>*</c> and <c>?</c> and variables such as <c>${aws:username}</c>.</summary>
internal sealed class PolicyPattern
{
    private const int AnyRun = -1, AnyOne = -2;

    private static readonly string LongestUser = new('u', 128);

    // Both fields are null if the pattern contains a user variable.
    private readonly Run[]? _runs;
    private readonly string? _plain;

    /// <exception cref="S3Exception">The pattern contains an unknown variable.</exception>
    public PolicyPattern(string text)
    {
        Text = text;
        List<int> longest = Tokenize(LongestUser) ?? throw PolicyDocument.Malformed(
            $"'{text}' has an unknown variable. This server knows ${{aws:username}} and ${{aws:userid}}.");
        int stepsPerLetter = Split(longest).Skip(1).SkipLast(1).Select(static run => run.StepsPerLetter).DefaultIfEmpty().Max();
        Cost = new MatchCost(longest.Count, stepsPerLetter);
        if (Tokenize(user: null) is not { } tokens)
            return;
        _runs = Split(tokens);
        _plain = Join(tokens);
    }

    public string Text { get; }

    public MatchCost Cost { get; }

    /// <summary>Returns the pattern with its variables substituted, or null if a variable has no value.</summary>
    public string? Expand(string? user) => _plain ?? (Tokenize(user) is { } tokens ? Join(tokens) : null);

    /// <summary>
    /// Returns whether a string matches the pattern. The parts before the first asterisk and after the last one are anchored to the ends of
    /// the string, and each other part matches at the earliest remaining position.
    /// </summary>
    public bool Matches(ReadOnlySpan<char> text, string? user)
    {
        if ((_runs ?? (Tokenize(user) is { } tokens ? Split(tokens) : null)) is not { } runs)
            return false;
        if (runs is [Run only])
            return text.Length == only.Length && only.Starts(text);

        (Run first, Run last) = (runs[0], runs[^1]);
        if (text.Length < first.Length + last.Length || !first.Starts(text) || !last.Starts(text[^last.Length..]))
            return false;

        ReadOnlySpan<char> rest = text[first.Length..^last.Length];
        foreach (Run run in runs.AsSpan(1..^1))
        {
            int end = run.FindEnd(rest);
            if (end < 0)
                return false;
            rest = rest[end..];
        }

        return true;
    }

    private static string Join(List<int> tokens) =>
        string.Concat(tokens.Select(static token => token switch { AnyRun => '*', AnyOne => '?', _ => (char)token }));

    private static Run[] Split(List<int> tokens)
    {
        int[] all = [.. tokens];
        List<Run> runs = [];
        foreach (Range range in new ReadOnlySpan<int>(all).Split(AnyRun))
            runs.Add(new Run(all[range]));
        return [.. runs];
    }

    /// <summary>Splits the pattern into tokens. An asterisk in a user name is treated as a literal character.</summary>
    private List<int>? Tokenize(string? user)
    {
        List<int> tokens = new(Text.Length);
        for (int at = 0; at < Text.Length; at++)
        {
            if (!Text.AsSpan(at).StartsWith("${"))
            {
                tokens.Add(Text[at] switch { '*' => AnyRun, '?' => AnyOne, char letter => letter });
                continue;
            }

            int end = Text.IndexOf('}', at);
            string name = end < 0 ? "" : Text[(at + 2)..end].ToLowerInvariant();
            if (name switch { "*" or "?" or "$" => name, "aws:username" or "aws:userid" => user, _ => null } is not { } value)
                return null;
            tokens.AddRange(value.Select(static letter => (int)letter));
            at = end;
        }

        return tokens;
    }

    /// <summary>The characters between two asterisks.</summary>
    private sealed class Run(int[] letters)
    {
        // The Knuth-Morris-Pratt prefix table: for each prefix, the length of its longest proper prefix that is also a suffix.
        private readonly int[]? _borders = letters.Contains(AnyOne) ? null : FindBorders(letters);

        public int Length => letters.Length;

        /// <summary>The cost per character. A run with a question mark has to be tried at every position.</summary>
        public int StepsPerLetter => _borders is null ? Length : 1;

        public bool Starts(ReadOnlySpan<char> text)
        {
            for (int at = 0; at < letters.Length; at++)
            {
                if (letters[at] != AnyOne && letters[at] != text[at])
                    return false;
            }

            return true;
        }

        /// <summary>Returns the end of the run's first occurrence, or -1.</summary>
        public int FindEnd(ReadOnlySpan<char> text)
        {
            if (_borders is null)
                return FindEndByTrial(text);

            int at = 0;
            for (int matched = 0; matched < Length; at++)
            {
                if (at == text.Length)
                    return -1;
                matched = Advance(letters, _borders, matched, text[at]);
            }

            return at;
        }

        private static int[] FindBorders(int[] letters)
        {
            int[] borders = new int[letters.Length];
            for (int at = 1; at < letters.Length; at++)
                borders[at] = Advance(letters, borders, borders[at - 1], letters[at]);
            return borders;
        }

        private static int Advance(int[] letters, int[] borders, int matched, int next)
        {
            while (matched > 0 && letters[matched] != next)
                matched = borders[matched - 1];
            return letters[matched] == next ? matched + 1 : 0;
        }

        private int FindEndByTrial(ReadOnlySpan<char> text)
        {
            for (int start = 0; start + Length <= text.Length; start++)
            {
                if (Starts(text[start..]))
                    return start + Length;
            }

            return -1;
        }
    }
}

/// <summary>The maximum number of steps that a match takes. Each step compares one character.</summary>
internal readonly record struct MatchCost(long Steps, long StepsPerLetter)
{
    public static MatchCost Sum(IEnumerable<MatchCost> costs) => costs.Aggregate(
        default(MatchCost), static (sum, next) => new MatchCost(sum.Steps + next.Steps, sum.StepsPerLetter + next.StepsPerLetter));

    public long For(int letters) => Steps + StepsPerLetter * letters;
}
