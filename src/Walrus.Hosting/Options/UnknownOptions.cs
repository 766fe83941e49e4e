using Microsoft.Extensions.Configuration;
using Walrus.Client.Text;

namespace Walrus.Hosting.Options;

/// <summary>Detects misspelled options in files and environment variables, because an ignored option might be a security setting.</summary>
internal static class UnknownOptions
{
    private const string Section = "Walrus";

    // These settings belong to AppHost, and are inherited by the servers that it starts.
    private static readonly string[] OfAppHost = ["Topology", "Image"];

    /// <summary>
    /// Accepts only the configuration keys in <see cref="ServerOption.All"/>, ignoring case. The <c>S3Keys</c> section is checked later.
    /// </summary>
    /// <exception cref="OptionException">A key is unknown. The message names the closest match, and omits the value.</exception>
    public static void Refuse(IConfiguration configuration)
    {
        string[] known = [.. ServerOption.All.Select(static option => option.Key[(Section.Length + 1)..])];
        string? unknown = configuration.GetSection(Section).AsEnumerable(makePathsRelative: true)
            .Where(static setting => setting.Key.Length > 0 && setting.Value is not null)
            .Select(static setting => setting.Key)
            .Where(static key => !key.Split(':')[0].Equals(DeclaredKeyOptions.Section, StringComparison.OrdinalIgnoreCase))
            .FirstOrDefault(key => !known.Concat(OfAppHost).Contains(key, StringComparer.OrdinalIgnoreCase));
        if (unknown is null)
            return;
        string nearest = known.MinBy(key => Spelling.Distance(key.ToUpperInvariant(), unknown.ToUpperInvariant()))!;
        throw new OptionException(
            $"{Section}:{unknown}: there is no such option. "
                + $"The closest match is {Section}:{nearest}, or {Section}__{nearest} in the environment. See --help.");
    }
}
