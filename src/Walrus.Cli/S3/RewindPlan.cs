using Walrus.Cli.Output;
using Walrus.Client.S3;
using Walrus.Client.Text;

namespace Walrus.Cli.S3;

/// <summary>What <c>walrus s3 rewind</c> prints before it changes anything.</summary>
/// <param name="Bucket">The bucket's name.</param>
/// <param name="Counted">The completed count.</param>
/// <param name="Reading">How the value of <c>--to</c> was read, in words.</param>
/// <param name="IsWholeSecond">Whether that value was a time without a fraction.</param>
/// <param name="Keys">The keys that would change, or null if they were not listed.</param>
internal sealed record RewindPlan(string Bucket, S3RewindBody Counted, string Reading, bool IsWholeSecond, List<S3RewoundKey>? Keys)
{
    private DateTimeOffset JustBeforeSecond => Counted.To.AddMilliseconds(-Counted.To.Millisecond - 1);

    public IEnumerable<string> ListWarnings()
    {
        if (Counted is { Keys: 0, Prefix: not "" })
            yield return $"No key starts with '{Counted.Prefix.Visible()}'.";
        if (!Counted.HasUndo)
            yield return "The bucket has no --undo. An object whose version of that time was removed looks absent, and is hidden.";
        if (Counted.DeletedEarly is not null)
        {
            yield return "The root key has deleted versions of this bucket early since that moment. They cannot come back, and an object "
                + "whose version of that time is gone looks absent.";
        }

        if (IsWholeSecond && Counted.InSameSecond is > 0 and var included)
        {
            yield return $"That moment includes {HumanText.Count(included, "change")} within its second. To undo those too, use --to "
                + $"{RewindTime.Format(JustBeforeSecond)}.";
        }

        // Some tools print a listing's whole seconds with a fraction of zeros.
        if (!IsWholeSecond && Counted is { To.Millisecond: 0, InSameSecond: > 0 and var count })
        {
            yield return $"That moment is the very start of a second in which {HumanText.Count(count, "version was", "versions were")} "
                + $"written. To include that second, use --to {RewindTime.FormatSecond(Counted.To)}.";
        }
    }

    /// <param name="repeat">The command that finishes this rewind.</param>
    /// <param name="undo">The command that undoes it, or null if it will not be applied.</param>
    public IReport Describe(string repeat, string? undo)
    {
        FieldReport fields = ListFields().Add("repeat with", repeat).Add("undo with", undo);
        return Keys is null ? fields : new Report(
            text =>
            {
                foreach (S3RewoundKey key in Keys)
                    text.WriteLine($"{key.Change.PadRight(S3RewoundKey.BringBack.Length)}  {key.Key.Visible()}");
                text.WriteLine();
                fields.WriteText(text);
            },
            json => fields.AddObject("keys", GroupKeys(Keys)).WriteJson(json));
    }

    private static FieldReport GroupKeys(List<S3RewoundKey> keys)
    {
        FieldReport groups = new();
        foreach (string change in (string[])[S3RewoundKey.BringBack, S3RewoundKey.Replace, S3RewoundKey.Hide])
            groups.Add(change, [.. from key in keys where key.Change == change select key.Key]);
        return groups;
    }

    private FieldReport ListFields()
    {
        S3RewindBody plan = Counted;
        FieldReport fields = new FieldReport()
            .Add("bucket", Bucket).Add("prefix", plan.Prefix is "" ? null : plan.Prefix)
            .Add("to", RewindTime.Format(plan.To)).Add("read as", Reading);
        if (IsWholeSecond && plan.InSameSecond > 0)
            fields.Add("versions in that second", plan.InSameSecond).Add("to exclude them", RewindTime.Format(JustBeforeSecond));

        return fields
            .Add(S3RewoundKey.BringBack, plan.BroughtBack).Add(S3RewoundKey.Replace, plan.Replaced).Add(S3RewoundKey.Hide, plan.Hidden)
            .Add("unchanged", plan.Keys - plan.Changes - plan.Skipped).Add("skip", plan.Skipped > 0 ? plan.Skipped : (long?)null)
            .Add("lock", plan.BroughtBack + plan.Replaced > 0 ? plan.Lock : null)
            .Add("deleted early", plan.DeletedEarly is { } deleted ? RewindTime.FormatSecond(deleted) : null);
    }
}
