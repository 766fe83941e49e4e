using System.Text.RegularExpressions;

namespace Walrus.Client.Text;

/// <summary>URLs in messages.</summary>
internal static partial class UrlText
{
    /// <summary>The text without the user and password of any URL in it, valid or not.</summary>
    public static string WithoutPassword(this string text) => UserInfo().Replace(text, "://***@");

    [GeneratedRegex(@"://\S*@")]
    private static partial Regex UserInfo();
}
