using Microsoft.Extensions.Configuration;
using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.S3;
using Walrus.S3.Access;

namespace Walrus.Hosting.Options;

/// <summary>Reads the S3 keys that are declared as <c>Walrus__S3Keys__NAME__…</c>. Error messages never contain a secret.</summary>
internal static class DeclaredKeyOptions
{
    /// <summary>The name of the section within <c>Walrus</c>.</summary>
    public const string Section = "S3Keys";

    private const string AccessKey = "AccessKey", SecretKey = "SecretKey", Buckets = "Buckets", ReadOnly = "ReadOnly";
    private const string PolicyFile = "PolicyFile";

    private static readonly string[] Properties = [AccessKey, SecretKey, Buckets, ReadOnly, PolicyFile];

    /// <exception cref="OptionException">A key is invalid. The message includes the key's name.</exception>
    public static S3KeyOrder[] Read(IConfiguration configuration)
    {
        IConfigurationSection section = configuration.GetSection($"Walrus:{Section}");
        if (section.Value is { Length: > 0 })
            throw new OptionException($"Walrus__{Section}: expected settings such as Walrus__{Section}__NAME__{AccessKey}.");

        S3KeyOrder[] keys = [.. section.GetChildren().Select(ReadKey)];
        if (keys.GroupBy(static key => key.AccessKey).FirstOrDefault(static same => same.Count() > 1) is { } repeated)
            throw Invalid(repeated.Last().Name!, $"the key '{repeated.First().Name}' has the same {AccessKey}.");
        return keys;
    }

    /// <summary>
    /// Throws if an access key in the configuration has the same id as the root key. Call this after <c>buckets.key</c> has been read.
    /// </summary>
    public static void RefuseRootId(S3Setup setup)
    {
        if (setup.Settings.Keys.FirstOrDefault(key => key.AccessKey == setup.RootKey.AccessKey) is { } repeated)
            throw Invalid(repeated.Name!, $"the root key has the same {AccessKey}.");
    }

    private static S3KeyOrder ReadKey(IConfigurationSection key)
    {
        // Reject unknown and empty properties, so that a misspelled restriction does not create an unrestricted key.
        foreach (IConfigurationSection property in key.GetChildren())
        {
            if (!Properties.Contains(property.Key, StringComparer.OrdinalIgnoreCase))
                throw Invalid(key.Key, $"there is no property {property.Key.Visible()}. A key has {string.Join(", ", Properties)}.");
            bool isList = property.Key.Equals(Buckets, StringComparison.OrdinalIgnoreCase) && property.GetChildren().Any();
            if (!isList && string.IsNullOrWhiteSpace(property.Value))
                throw Invalid(key.Key, $"{property.Key} is empty.");
        }

        if (key[AccessKey] is null || key[SecretKey] is null)
            throw Invalid(key.Key, $"a key needs both {AccessKey} and {SecretKey}.");
        if (!bool.TryParse(key[ReadOnly] ?? "false", out bool readOnly))
            throw Invalid(key.Key, $"{ReadOnly} must be true or false.");

        S3KeyOrder order = new(key.Key, key[AccessKey], key[SecretKey], User: null, ReadBuckets(key), readOnly, ReadPolicy(key));
        try
        {
            KeyRequirements.Check(order);
            return order;
        }
        catch (S3Exception exception)
        {
            throw Invalid(key.Key, exception.Message);
        }
    }

    /// <summary>
    /// Reads a key's buckets from a comma-separated list or from a JSON array. The list takes precedence if both are present.
    /// </summary>
    private static string[]? ReadBuckets(IConfigurationSection key)
    {
        if (key[Buckets] is { } list)
            return [.. list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Distinct()];
        string[] items = [.. key.GetSection(Buckets).GetChildren().Select(static item => item.Value ?? "").Distinct()];
        return items is [] ? null : items;
    }

    private static string? ReadPolicy(IConfigurationSection key)
    {
        if (key[PolicyFile] is not { } path)
            return null;

        try
        {
            using FileStream file = File.OpenRead(path);
            return S3KeyOrder.ReadText(file);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            throw Invalid(key.Key, $"its {PolicyFile} cannot be read. {ex.Message}");
        }
    }

    private static OptionException Invalid(string name, string reason) => new($"Walrus__{Section}__{name.Visible()}: {reason}");
}
