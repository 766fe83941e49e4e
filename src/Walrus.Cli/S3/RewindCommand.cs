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

    private readonly Option<string> _onlyDeleted =
        Flag.Create("--only-deleted", "Only bring back deleted objects, and keep all edits and new objects.");

    private readonly Option<string> _list = Flag.Create("--list", "Name each key that would change in the plan.");

    private readonly Option<string> _asPlanned = NumberOption.Create(
        "--as-planned", "NUMBER", "Skip the keys that were written after an earlier plan, whose `repeat with` has this number.", 0,
        long.MaxValue);

    private readonly Option<string> _dryRun = Flag.Create("--dry-run", "Only print the plan.");
    private readonly Option<string> _yes = SharedOptions.Yes();

    public Command Create() =>
        new Command("rewind", "Puts a bucket's objects back to an earlier moment, and removes nothing. Needs the root key.")
            { _target, _to, _onlyDeleted, _list, _asPlanned, _dryRun, _yes }.Calls(console, RunAsync);

    private async Task<IReport> RunAsync(S3Client s3, ParseResult parsed, CancellationToken cancellationToken)
    {
        RewindPlan plan = await PlanAsync(s3, parsed, cancellationToken);
        S3RewindBody counted = plan.Counted;
        foreach (string warning in plan.ListWarnings())
            await console.Error.WriteLineAsync($"warning: {warning}", CancellationToken.None);
        if (counted.BroughtBack > 0 && counted.Changes > counted.BroughtBack)
            await console.Error.WriteLineAsync(
                "note: This also reverts edits. --only-deleted keeps them, and --list names the keys.", CancellationToken.None);
        if (parsed.Has(_dryRun) || counted.Changes == 0)
            return plan.Describe(RepeatCommand(parsed, counted), undo: null);

        // The plan has the command that undoes the rewind, because a rewind that is killed prints no result.
        plan.Describe(RepeatCommand(parsed, counted), CommandFor(parsed, counted.Began)).WriteText(console.Error);
        if (!parsed.Has(_yes) && !console.Ask($"Change {HumanText.Count(counted.Changes, "object")}?"))
            throw new CommandFailedException("The rewind was not confirmed.", "Nothing was changed.");

        await console.Error.WriteLineAsync(CancellationToken.None);
        S3RewindBody done = await ApplyAsync(s3, parsed, plan, cancellationToken);
        return new FieldReport()
            .Add("rewound to", RewindTime.Format(done.To))
            .Add("brought back", done.BroughtBack).Add("replaced", done.Replaced).Add("hidden", done.Hidden).Add("skipped", done.Skipped)
            .Add("undo with", CommandFor(parsed, done.Began));
    }

    private async Task<RewindPlan> PlanAsync(S3Client s3, ParseResult parsed, CancellationToken cancellationToken)
    {
        (string bucket, string prefix) = ObjectPath.Split(parsed.GetRequiredValue(_target));
        string time = parsed.GetRequiredValue(_to);
        if (RewindTime.FindClockChange(time, console.Clock.LocalTimeZone) is var (problem, advice))
            throw new CommandFailedException(problem, advice);
        (S3RewindOrder order, string reading) = RewindTime.Read(time, console.Clock.LocalTimeZone);
        S3RewindBody begun = await s3.BeginRewindAsync(bucket, order with { Prefix = prefix }, cancellationToken);
        long lastId = parsed.Number(_asPlanned, otherwise: begun.LastId);
        if (lastId > begun.LastId)
            throw new CommandFailedException($"This server has made no plan {lastId}, or was restored since.", "Leave out --as-planned.");

        List<S3RewoundKey>? keys = parsed.Has(_list) ? [] : null;
        S3RewindBody counted = await FinishAsync(
            begun with { LastId = lastId }, CountAsync, static step => $"Compared {HumanText.Count(step.Keys, "key")}");
        return new RewindPlan(bucket, counted, reading, RewindTime.IsWholeSecond(time), keys);

        async Task<S3RewindBody> CountAsync(S3RewindBody step)
        {
            step = await s3.CountRewindAsync(bucket, step, cancellationToken, parsed.Has(_onlyDeleted), lists: keys is not null);
            keys?.AddRange(step.Listed!);
            return step;
        }
    }

    private async Task<S3RewindBody> ApplyAsync(S3Client s3, ParseResult parsed, RewindPlan plan, CancellationToken cancellationToken)
    {
        try
        {
            return await FinishAsync(
                await StepAsync(plan.Counted), StepAsync,
                step => $"Changed {HumanText.Number(step.Changes)} of {HumanText.Count(plan.Counted.Changes, "object")}");
        }
        catch (S3ClientException exception)
        {
            throw new CommandFailedException(
                exception.Message, $"The rewind is not complete. Once that is resolved, run: {RepeatCommand(parsed, plan.Counted)}");
        }

        Task<S3RewindBody> StepAsync(S3RewindBody step) =>
            s3.ApplyRewindAsync(plan.Bucket, step, cancellationToken, parsed.Has(_onlyDeleted));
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

    private string RepeatCommand(ParseResult parsed, S3RewindBody plan)
    {
        string[] scope = parsed.Has(_onlyDeleted) ? [_onlyDeleted.Name] : [];
        return CommandFor(parsed, plan.To, [.. scope, _asPlanned.Name, $"{plan.LastId}"]);
    }

    private string CommandFor(ParseResult parsed, DateTimeOffset time, params string[] options)
    {
        string[] words = [parsed.GetRequiredValue(_target), _to.Name, RewindTime.Format(time), .. options, .. S3Locator.Repeat(parsed)];
        return $"walrus s3 rewind {string.Join(' ', words.Select(ShellWord.Quote))}";
    }
}
