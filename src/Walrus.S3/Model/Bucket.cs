namespace Walrus.S3.Model;

/// <summary>A bucket. It is public or private for life, because that decides whether its bytes are encrypted.</summary>
internal sealed record Bucket(long Id, string Name, string Owner, bool IsPublic, DateTimeOffset Created)
{
    private const string NamingRules = "Use 3 to 63 lower-case letters, digits, hyphens and dots, with a letter or digit at both ends "
        + "and around each dot. It must not look like an IP address.";

    public static string RequireValidName(string name) =>
        IsValidName(name) ? name : throw new S3Exception(400, "InvalidBucketName", $"Invalid bucket name '{name}'. {NamingRules}");

    public static bool IsValidName(string name)
    {
        string[] labels = name.Split('.');
        bool isAddress = labels.Length == 4 && labels.All(static label => label.All(char.IsAsciiDigit));
        return name.Length is >= 3 and <= 63 && !isAddress && labels.All(IsLabel);
    }

    private static bool IsLabel(string label) =>
        label is [not '-', ..] and [.., not '-'] && label.All(static letter => letter is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-');
}

/// <summary>An access key other than the root key. With a <c>Bucket</c>, it reaches only that one of its user's buckets.</summary>
internal sealed record StoredKey(string Id, string User, string? Bucket, bool ReadOnly, DateTimeOffset Created, byte[] SealedSecret);
