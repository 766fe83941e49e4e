using System.Text.Json;
using System.Text.RegularExpressions;
using Walrus.Client.Collections;

namespace Walrus.Sdk;

/// <summary>Reads the <c>ws-resources.json</c> of a folder that was prepared for Walrus Sites.</summary>
internal sealed partial class SiteResources
{
    public const string Name = "ws-resources.json";

    private static readonly (string Setting, string File)[] Replacements =
        [("routes", "_redirects"), ("redirects", "_redirects"), ("headers", "_headers")];

    private readonly Regex[] _ignored;

    /// <exception cref="FolderException">The file is invalid, so it is unknown which files it keeps private.</exception>
    public SiteResources(string folder)
    {
        string? text = IgnoreFile.Read(folder, Name);
        try
        {
            _ignored = text is null ? [] : [.. ReadPatterns(Parse(text)).Select(Compile)];
        }
        catch (Exception exception)
            when (exception is JsonException or ArgumentException or InvalidOperationException or NotSupportedException)
        {
            throw new FolderException(
                $"{Name} is invalid: expected a JSON object, whose \"ignore\" is a list of patterns.", "Nothing was stored.");
        }
    }

    /// <summary>Names the settings that only a portal of Walrus Sites would apply.</summary>
    public static IEnumerable<string> Check(string text)
    {
        try
        {
            JsonElement settings = Parse(text);
            return from pair in Replacements
                   where settings.TryGetProperty(pair.Setting, out JsonElement rules) && rules.ValueKind == JsonValueKind.Object
                       && rules.GetPropertyCount() > 0
                   select $"The {pair.Setting} in {Name} have no effect. Write them in a file named {pair.File}.";
        }
        catch (JsonException)
        {
            return [$"{Name} is skipped: it is not a JSON object."];
        }
    }

    public bool Ignores(string path, bool isFolder)
    {
        string rooted = $"/{UnicodeForms.Compose(path)}";
        return _ignored.Any(pattern => pattern.IsMatch(rooted) || (isFolder && pattern.IsMatch($"{rooted}/")));
    }

    private static JsonElement Parse(string text) =>
        JsonElement.Parse(text) is { ValueKind: JsonValueKind.Object } settings ? settings : throw new JsonException();

    private static IEnumerable<string> ReadPatterns(JsonElement settings)
    {
        if (!settings.TryGetProperty("ignore", out JsonElement list) || list.ValueKind == JsonValueKind.Null)
            return [];
        return list.ValueKind == JsonValueKind.Array && list.EnumerateArray().All(static item => item.ValueKind == JsonValueKind.String)
            ? list.EnumerateArray().Select(static item => item.GetString()!).Where(static pattern => pattern.Length > 0)
            : throw new JsonException();
    }

    /// <summary>
    /// In these patterns, <c>*</c> also matches slashes. One without a leading slash applies in every folder, as it did in earlier
    /// releases of Walrus Sites.
    /// </summary>
    private static Regex Compile(string pattern)
    {
        string rooted = UnicodeForms.Compose(pattern is ['/', ..] ? pattern : pattern is ['.', '/', ..] ? pattern[1..] : $"/**/{pattern}");
        string expression = Token().Replace(rooted, static token => token.Value switch
        {
            "**/" => "(.*/)?",
            ['*', ..] => ".*",
            "?" => @"([\ud800-\udbff].|.)",
            // A class of .NET cannot hold a character that takes two UTF-16 units, so this leaves out more instead of less.
            ['[', _, .., ']'] when token.Value.Any(char.IsSurrogate) => "..?",
            ['[', '!', _, .., ']'] => $@"([\ud800-\udbff].|[^{EscapeClass(token.Value[2..^1])}])",
            ['[', _, .., ']'] => $"[{EscapeClass(token.Value[1..^1])}]",
            string letter => Regex.Escape(letter),
        });
        return new Regex($@"^{expression}\z", RegexOptions.Singleline | RegexOptions.NonBacktracking);

        static string EscapeClass(string letters) => string.Concat(letters.Select(static one => one == '-' ? "-" : $@"\u{(int)one:x4}"));
    }

    [GeneratedRegex(@"\*\*/|\*+|\[!?.[^\]]*\]|.", RegexOptions.Singleline)]
    private static partial Regex Token();
}
