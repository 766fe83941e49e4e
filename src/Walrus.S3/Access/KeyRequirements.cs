using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.S3.Model;

namespace Walrus.S3.Access;

/// <summary>Validates the properties of an access key that is being created or is declared in the configuration.</summary>
internal static class KeyRequirements
{
    private const int MaxNameLength = 128, MinIdLength = 3, MinSecretLength = 8, MaxSecretLength = 1024, MaxBuckets = 1000;

    /// <summary>Validates the key's properties, and returns the warnings about its policy.</summary>
    /// <exception cref="S3Exception">A property is invalid. The message never contains the secret.</exception>
    public static string[] Check(S3KeyOrder order)
    {
        RequireName("name", order.Name);
        RequireName("user", order.User);

        // The error message omits the id, because the user may have passed the secret in its place.
        if (order.AccessKey is { } id && !IsId(id))
        {
            throw S3Exception.InvalidArgument(
                $"An access key must have {MinIdLength} to {MaxNameLength} ASCII characters, without spaces, commas and slashes.");
        }

        if (order.SecretKey is { } secret && (secret.Length is < MinSecretLength or > MaxSecretLength || secret.Any(char.IsControl)))
            throw S3Exception.InvalidArgument($"A secret key must be one line of {MinSecretLength} to {MaxSecretLength} characters.");

        // Reject an empty list instead of treating it as "no restriction". Otherwise, a caller could accidentally create a key that can
        // access all buckets.
        if (order.Buckets is { Length: 0 or > MaxBuckets })
            throw S3Exception.InvalidArgument($"A key's list of buckets must have 1 to {MaxBuckets} names.");
        foreach (string? bucket in order.Buckets ?? [])
            Bucket.RequireValidName(bucket ?? "");
        return order.Policy is { } policy ? [.. new KeyPolicy(policy).Warnings] : [];
    }

    private static bool IsId(string id) =>
        id.Length is >= MinIdLength and <= MaxNameLength && id.All(static letter => letter is > ' ' and <= '~' and not ('/' or ','));

    private static void RequireName(string property, string? name)
    {
        if (name is not null && (name.Length is 0 or > MaxNameLength || name.Visible() != name || name.Trim() != name))
            throw S3Exception.InvalidValue(property, name, $"1 to {MaxNameLength} visible characters");
    }
}
