using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.S3;
using Walrus.Client.Text;

namespace Walrus.Cli.S3;

/// <summary><c>walrus s3 rewind</c>: prints what differs from an earlier moment, asks, and has the server put it back.</summary>
internal sealed class RewindCommand(CommandConsole console)
{
    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromSeconds(3);

    private readonly Argument<string> _target = new("BUCKET[/PREFIX]") { Description = "The bucket, or its keys with this prefix." };

    private readonly Option<string> _to = new Option<string>("--to")
    {
        Description = "An age such as 2h, or a time such as \"2027-01-04 09:00\", which is local unless it has a zone.",
        HelpName = "TIME",
        Required = true,
    }.Accept(RewindTime.IsValid, RewindTime.Expected);

    private readonly Option<string> _dryRun = Flag.Create("--dry-run", "Only print the plan.");
    private readonly Option<string> _yes = SharedOptions.Yes();

    public Command Create() =>
        new Command("rewind", "Puts a bucket's objects back to an earlier moment, and removes nothing. Needs the root key.")
            { _target, _to, _dryRun, _yes }.Calls(console, RunAsync);

    private async Task<IReport> RunAsync(S3Client s3, ParseResult parsed, CancellationToken cancellationToken)
    {
        (string bucket, string prefix) = ObjectPath.Split(parsed.GetRequiredValue(_target));
        (S3RewindOrder order, string reading) = RewindTime.Read(parsed.GetRequiredValue(_to), console.Clock.LocalTimeZone);

        S3RewindBody plan = await FinishAsync(
            await s3.BeginRewindAsync(bucket, order with { Prefix = prefix }, cancellationToken),
            step => s3.CountRewindAsync(bucket, step, cancellationToken),
            static step => $"Compared {HumanText.Count(step.Keys, "key")}");
        await WarnAsync(plan);
        FieldReport report = new FieldReport()
            .Add("bucket", bucket).Add("prefix", prefix is "" ? null : prefix).Add("to", RewindTime.Format(plan.To)).Add("read as", reading)
            .Add("bring back", plan.BroughtBack).Add("replace", plan.Replaced).Add("hide", plan.Hidden)
            .Add("unchanged", plan.Keys - plan.Changes - plan.Skipped).Add("skip", plan.Skipped > 0 ? plan.Skipped : (long?)null)
            .Add("lock", plan.BroughtBack + plan.Replaced > 0 ? plan.Lock : null)
            .Add("deleted early", plan.DeletedEarly is { } deleted ? RewindTime.FormatSecond(deleted) : null)
            .Add("repeat with", CommandFor(parsed, plan.To));
        if (parsed.Has(_dryRun) || plan.Changes == 0)
            return report;

        // The plan has the command that undoes the rewind, because a rewind that is killed prints no result.
        report.Add("undo with", CommandFor(parsed, plan.Began)).WriteText(console.Error);
        if (!parsed.Has(_yes) && !console.Ask($"Change {HumanText.Count(plan.Changes, "object")}?"))
            throw new CommandFailedException("The rewind was not confirmed.", "Nothing was changed.");

        await console.Error.WriteLineAsync();
        S3RewindBody done = await ApplyAsync(s3, bucket, plan, CommandFor(parsed, plan.To), cancellationToken);
        return new FieldReport()
            .Add("rewound to", RewindTime.Format(done.To))
            .Add("brought back", done.BroughtBack).Add("replaced", done.Replaced).Add("hidden", done.Hidden).Add("skipped", done.Skipped)
            .Add("undo with", CommandFor(parsed, done.Began));
    }

    private async Task<S3RewindBody> ApplyAsync(
        S3Client s3, string bucket, S3RewindBody plan, string repeat, CancellationToken cancellationToken)
    {
        try
        {
            return await FinishAsync(
                await s3.ApplyRewindAsync(bucket, plan, cancellationToken),
                step => s3.ApplyRewindAsync(bucket, step, cancellationToken),
                step => $"Changed {HumanText.Number(step.Changes)} of {HumanText.Count(plan.Changes, "object")}");
        }
        catch (S3ClientException exception)
        {
            throw new CommandFailedException(exception.Message, $"The rewind is not complete. Once that is resolved, run: {repeat}");
        }
    }

    /// <summary>Takes steps until the last key, and reports the progress every few seconds.</summary>
    private async Task<S3RewindBody> FinishAsync(
        S3RewindBody rewind, Func<S3RewindBody, Task<S3RewindBody>> step, Func<S3RewindBody, string> describe)
    {
        for (long reported = console.Clock.GetTimestamp(); !rewind.IsComplete; rewind = await step(rewind))
        {
            if (console.Clock.GetElapsedTime(reported) < ProgressPeriod)
                continue;
            await console.Error.WriteLineAsync(describe(rewind));
            reported = console.Clock.GetTimestamp();
        }

        return rewind;
    }

    private async Task WarnAsync(S3RewindBody plan)
    {
        if (plan.Keys == 0 && plan.Prefix is not "")
            await console.Error.WriteLineAsync($"warning: No key starts with '{plan.Prefix.Visible()}'.");
        if (plan.DeletedEarly is not null)
        {
            await console.Error.WriteLineAsync(
                "warning: The root key has deleted versions of this bucket early since that moment. They cannot come back, and an object "
                + "whose version of that time is gone is hidden.");
        }

        if (!plan.HasUndo)
        {
            await console.Error.WriteLineAsync(
                "warning: The bucket has no --undo. An object whose version of that time was removed looks absent, and is hidden.");
        }
    }

    private string CommandFor(ParseResult parsed, DateTimeOffset time)
    {
        string[] words = [parsed.GetRequiredValue(_target), _to.Name, RewindTime.Format(time), .. S3Locator.Repeat(parsed)];
        return $"walrus s3 rewind {string.Join(' ', words.Select(ShellWord.Quote))}";
    }
}
