using System.Text.RegularExpressions;

namespace Walrus.Client.Text;

/// <summary>Makes URLs safe to include in messages.</summary>
internal static partial class UrlText
{
    /// <summary>Masks the user name and password of every URL in a string, even if the URL is invalid.</summary>
    public static string WithoutPassword(this string text) => UserInfo().Replace(text, "://***@");

    [GeneratedRegex(@"://\S*@")]
    private static partial Regex UserInfo();
}
