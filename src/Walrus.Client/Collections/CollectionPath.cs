using System.Buffers;
using System.Text;

namespace Walrus.Client.Collections;

/// <summary>The rules for the paths in a collection (collections 1).</summary>
internal static class CollectionPath
{
    public const int MaxBytes = 1024;

    /// <summary>Orders paths by their UTF-8 bytes.</summary>
    public static IComparer<string> Order { get; } = Comparer<string>.Create(Compare);

    public static int Compare(string left, string right)
    {
        int common = left.AsSpan().CommonPrefixLength(right);
        return common == left.Length || common == right.Length ? left.Length - right.Length : Rank(left[common]) - Rank(right[common]);

        // Surrogates sort before U+E000 to U+FFFF in UTF-16, but after them in UTF-8.
        static int Rank(char letter) => char.IsSurrogate(letter) ? letter + char.MaxValue : letter;
    }

    /// <summary>Returns the reason that a path is invalid, or null if it is valid.</summary>
    public static string? FindFault(string path)
    {
        if (path.AsSpan().ContainsAnyInRange('\0', '\u001f') || path.Contains('\u007f', StringComparison.Ordinal))
            return "it has a control character";
        if (!IsUnicode(path))
            return "it is not valid Unicode";
        if (Encoding.UTF8.GetByteCount(path) > MaxBytes)
            return $"it is longer than {MaxBytes} bytes";
        foreach (Range name in path.AsSpan().Split('/'))
        {
            if (path.AsSpan(name) is "" or "." or "..")
                return "it must be relative, without empty names, '.' or '..'";
        }

        return null;
    }

    /// <summary>Escapes a path for use in a URL.</summary>
    public static string Escape(string path) => string.Join('/', path.Split('/').Select(Uri.EscapeDataString));

    private static bool IsUnicode(ReadOnlySpan<char> text)
    {
        for (int used; text.ContainsAnyInRange('\ud800', '\udfff'); text = text[used..])
        {
            if (Rune.DecodeFromUtf16(text, out _, out used) != OperationStatus.Done)
                return false;
        }

        return true;
    }
}
