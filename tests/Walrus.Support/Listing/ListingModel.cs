using System.Net;
using System.Text;
using System.Xml.Linq;

namespace Walrus.Support.Listing;

/// <summary>A reference model for S3 listings, which computes the expected results from a sorted list of random keys.</summary>
internal sealed class ListingModel
{
    // The last two characters sort in the opposite order in UTF-16.
    private static readonly string[] Letters = ["a", "b", "/", "/", ".", "0", "Z", " ", "+", "%", "\u0001", "é", "\uFF5E", "🦭"];
    private static readonly Comparer<byte[]> ByBytes = Comparer<byte[]>.Create(
        static (left, right) => left.AsSpan().SequenceCompareTo(right));

    private readonly Random _random;

    public ListingModel(int count, Func<string, bool>? allows = null)
    {
        _random = new Random(count);
        Keys = [.. Enumerable.Range(0, int.MaxValue).Select(_ => Draw(1, 9)).Where(key => allows?.Invoke(key) ?? true).Distinct()
            .Take(count).OrderBy(ToUtf8, ByBytes)];
    }

    public string[] Keys { get; }

    /// <summary>
    /// Pages through random listings and compares them with the model. <paramref name="list"/> sends a query to a bucket that contains the
    /// keys, and returns the XML response.
    /// </summary>
    public async Task CompareAsync(Func<string, Task<string>> list, int maxPage)
    {
        for (int round = 0; round < 100; round++)
        {
            (bool isV2, string prefix, string delimiter) = (round % 2 == 0, Draw(0, 2), Draw(0, 2));
            string marker = _random.Next(3) == 0 ? "" : _random.Next(4) == 0 ? Draw(1, 2) : prefix + Draw(0, 2);
            using IEnumerator<string> expected = Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal))
                .SkipWhile(key => ByBytes.Compare(ToUtf8(key), ToUtf8(marker)) <= 0)
                .Select(key => delimiter != "" && key.IndexOf(delimiter, prefix.Length,
                    StringComparison.Ordinal) is >= 0 and var at ? key[..(at + delimiter.Length)] : key)
                .Distinct().Where(name => ByBytes.Compare(ToUtf8(name), ToUtf8(marker)) > 0).GetEnumerator();
            string query = $"?encoding-type=url&prefix={Uri.EscapeDataString(prefix)}&delimiter={Uri.EscapeDataString(delimiter)}"
                + (isV2 ? $"&list-type=2&start-after={Uri.EscapeDataString(marker)}&continuation-token=" : "&marker=");

            (string position, bool hasMore) = (isV2 ? "" : Uri.EscapeDataString(marker), expected.MoveNext());
            for (int pages = 0; pages == 0 || (hasMore && pages < 4); pages++)
            {
                (int size, List<string> names) = (_random.Next(1, maxPage), []);
                for (; hasMore && names.Count < Math.Min(size, 1000); hasMore = expected.MoveNext())
                    names.Add(expected.Current);

                var page = XElement.Parse(await list($"{query}{position}&max-keys={size}"));
                Assert.Equal(names.Where(name => !IsPrefix(name)), All(page, "Key").Select(WebUtility.UrlDecode));
                Assert.Equal(names.Where(IsPrefix), All(page, "CommonPrefixes").Select(WebUtility.UrlDecode));
                Assert.Equal(hasMore, bool.Parse(All(page, "IsTruncated")[0]));
                position = hasMore ? All(page, isV2 ? "NextContinuationToken" : delimiter == "" ? "Key" : "NextMarker")[^1] : "";
            }

            bool IsPrefix(string name) => delimiter != "" && name[prefix.Length..].Contains(delimiter, StringComparison.Ordinal);
        }
    }

    private static byte[] ToUtf8(string text) => Encoding.UTF8.GetBytes(text);

    private static string[] All(XElement page, string element) =>
        [.. page.Descendants(page.Name.Namespace + element).Select(static found => found.Value)];

    private string Draw(int min, int max) => string.Concat(_random.GetItems(Letters, _random.Next(min, max + 1)));
}
