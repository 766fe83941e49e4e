using System.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Slivers;

/// <summary>Describes which slivers are missing from a folder.</summary>
internal static class MissingSlivers
{
    private const int MaxRanges = 40;

    /// <summary>
    /// Creates the error for a folder with too few slivers. <paramref name="sound"/> returns the number of valid slivers on an axis.
    /// </summary>
    public static CommandFailedException Explain(SliverFolder folder, Func<Axis, int> sound)
    {
        StringBuilder text = new();
        text.Append($"Not enough slivers of blob {folder.Metadata.BlobId}. ");
        text.Append($"Decoding needs {folder.Required(Axis.Primary)} primary or {folder.Required(Axis.Secondary)} secondary slivers; ");
        text.Append($"{sound(Axis.Primary)} primary and {sound(Axis.Secondary)} secondary ones in the folder are valid.");
        foreach (Axis axis in (Axis[])[Axis.Primary, Axis.Secondary])
        {
            string missing =
                Ranges([.. folder.Missing(axis).Select(index => folder.Metadata.Parameters.PairOf(index, axis).Value).Order()]);
            if (missing.Length > 0)
                text.Append($"\nMissing {axis.ToString().ToLowerInvariant()} slivers, by pair: {missing}.");
        }

        int primaryWanted = folder.Required(Axis.Primary) - sound(Axis.Primary);
        int secondaryWanted = folder.Required(Axis.Secondary) - sound(Axis.Secondary);
        return new CommandFailedException(
            text.ToString(), $"Add {primaryWanted} more primary slivers, or {secondaryWanted} more secondary ones.");
    }

    /// <summary>Formats ascending numbers as a list of ranges, which is truncated if it is long.</summary>
    internal static string Ranges(int[] numbers)
    {
        List<string> ranges = [];
        for (int start = 0; start < numbers.Length;)
        {
            int end = start + 1;
            while (end < numbers.Length && numbers[end] == numbers[end - 1] + 1)
                end++;
            if (ranges.Count == MaxRanges)
            {
                ranges.Add($"and {numbers.Length - start} more");
                break;
            }

            ranges.Add(end - start == 1 ? $"{numbers[start]}" : $"{numbers[start]}-{numbers[end - 1]}");
            start = end;
        }

        return string.Join(", ", ranges);
    }
}
