using Walrus.Client.Text;

namespace Walrus.Dashboard.Buckets.Files;

/// <summary>A choice for how long a shared link works.</summary>
internal sealed record ShareLifetime(long Seconds, string Label)
{
    private static readonly ShareLifetime[] Usual = [new(3600, "1 hour"), new(86_400, "1 day"), new(604_800, "7 days")];

    /// <summary>Lists the choices for a key that has this much time left. A link ends with the key that signed it.</summary>
    public static ShareLifetime[] ListWithin(TimeSpan? left)
    {
        if (left is not { } time || time.TotalSeconds >= Usual[^1].Seconds)
            return Usual;
        long seconds = Math.Max((long)time.TotalSeconds, 1);
        ShareLifetime rest = new(seconds, $"{HumanText.RoundDuration(seconds)}, until your key expires");
        return [.. Usual.Where(usual => usual.Seconds < seconds), rest];
    }
}
