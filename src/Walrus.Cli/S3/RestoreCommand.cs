using System.CommandLine;
using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.S3;
using Walrus.Client.Text;

namespace Walrus.Cli.S3;

/// <summary><c>walrus s3 restore</c>: restores the newest snapshot, or the versions that are locked in compliance mode.</summary>
internal sealed class RestoreCommand(CommandConsole console)
{
    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromSeconds(3);

    private readonly Option<string> _locked =
        Flag.Create("--locked", "Restore the versions in compliance mode from their permanent records. Needs no snapshot.");

    private readonly Option<string> _oldKey = new("--old-key")
    {
        Description = "The buckets.key that locked them, if the server has a new one.",
        HelpName = "FILE",
    };

    private readonly Option<string> _before = new Option<string>("--before")
    {
        Description = "Ignore the records from this time on, and restore what was locked then. UTC unless it has an offset.",
        HelpName = "TIME",
    }.Accept(static text => TimeText.Parse(text) is not null, "a time such as 2030-01-31T12:00:00Z");

    private readonly Option<string> _discard = Flag.Create(
        "--discard-snapshot", "Discard the snapshot, and all objects that are only in it. Without --locked, it must have expired.");

    private readonly Option<string> _skip = Flag.Create(
        "--skip-unreadable", "Use the newest snapshot that the nodes can deliver, and lose later objects. Only for a restored ledger.");

    public Command Create()
    {
        Command command = new("restore", "Rebuilds a lost or outdated database from the newest snapshot.")
            { _locked, _oldKey, _before, _discard, _skip };
        command.Validators.Add(result =>
        {
            if (result.GetResult(_locked) is null
                && Array.Find([_oldKey, _before], other => result.GetResult(other) is not null) is { } given)
                result.AddError($"{given.Name} needs --locked.");
            if (result.GetResult(_skip) is not null && (result.GetResult(_locked) ?? result.GetResult(_discard)) is not null)
                result.AddError("--skip-unreadable cannot be combined with --locked or --discard-snapshot.");
        });
        return command.Calls(console, (s3, parsed, cancellationToken) =>
            parsed.Has(_locked) ? RestoreLockedAsync(s3, parsed, cancellationToken)
            : parsed.Has(_discard) ? DiscardAsync(s3, cancellationToken)
            : RestoreAsync(s3, parsed.Has(_skip), cancellationToken));
    }

    private static void WriteText(S3LockedRestoreBody result, TextWriter output)
    {
        foreach (string line in result.Failures.Select(static line => $"Failed: {line}")
            .Concat(result.Renamed.Select(static line => $"Renamed: {line}")))
            output.WriteLine(line.Visible());
        new FieldReport()
            .Add("buckets", result.Buckets).Add("versions", result.Versions).Add("not yet paid for", result.Unpaid)
            .Add("failed", result.Failed).Add("forged records", result.Forgeries).WriteText(output);
    }

    private static async Task<IReport> DiscardAsync(S3Client s3, CancellationToken cancellationToken) =>
        S3Command.Describe(await s3.DiscardSnapshotAsync(cancellationToken));

    private async Task<IReport> RestoreAsync(S3Client s3, bool skipsUnreadable, CancellationToken cancellationToken)
    {
        S3SnapshotBody snapshot = await WatchAsync(
            skipsUnreadable ? s3.RestoreReadableAsync(cancellationToken) : s3.RestoreAsync(cancellationToken),
            () => s3.GetRestoreProgressAsync(ofLocked: false, cancellationToken),
            static rows => rows > 0 ? $"Restored {rows:N0} rows" : "Reading the snapshot");
        if (snapshot.LostBlobs is { } lost)
        {
            await console.Error.WriteLineAsync(
                $"Warning: some restored objects cannot be read, because the network lacks {HumanText.Count(lost, "blob")}. "
                + "They expired, or were deleted after this snapshot to make room. `walrus s3 verify` lists their keys.",
                CancellationToken.None);
        }

        return S3Command.Describe(snapshot);
    }

    private async Task<IReport> RestoreLockedAsync(S3Client s3, ParseResult parsed, CancellationToken cancellationToken)
    {
        byte[]? oldKey = parsed.GetValue(_oldKey) is { } path ? AccountKey.ReadSeed(path, _oldKey.Name) : null;
        S3LockedRestoreBody result = await WatchAsync(
            s3.RestoreLockedAsync(
                new S3LockedRestoreOrder(oldKey, TimeText.Parse(parsed.GetValue(_before)), parsed.Has(_discard)), cancellationToken),
            () => s3.GetRestoreProgressAsync(ofLocked: true, cancellationToken),
            static versions => versions > 0 ? $"Locked {versions:N0} versions again" : "Reading the ledger and the records");
        if (result.FirstForgery is { } first)
        {
            await console.Error.WriteLineAsync(
                $"Warning: someone else has used the key, at the latest at {first.UtcDateTime:s}Z. Forged records were ignored, "
                + "but a forged new version looks like a real one. To leave those out, restore with --before into an empty database.",
                CancellationToken.None);
        }

        Report report = new(
            output => WriteText(result, output), json => JsonSerializer.Serialize(json, result, S3Json.Default.S3LockedRestoreBody));
        if (result is { Failed: 0, Unpaid: 0 })
            return report;

        console.Write(report, parsed.WantsJson());
        throw result.Unpaid > 0
            ? new CommandFailedException(
                $"{result.Unpaid} versions can be read, but nothing extends their blobs yet. {result.UnpaidReason}",
                "The server keeps trying. `walrus s3 verify` lists them.")
            : new CommandFailedException("Some versions could not be restored.", "Run the command again when all nodes are up.");
    }

    private async Task<T> WatchAsync<T>(Task<T> restoring, Func<Task<S3RestoreBody>> ask, Func<long, string> describe)
    {
        while (await Task.WhenAny(restoring, Task.Delay(ProgressPeriod, console.Clock, CancellationToken.None)) != restoring)
        {
            // An error is ignored, because whatever has caused it also ends the restore, which reports it.
            Task<S3RestoreBody> asking = ask();
            if (await Task.WhenAny(restoring, asking) == asking && asking.IsCompletedSuccessfully)
                await console.Error.WriteLineAsync(describe((await asking).Rows));
        }

        return await restoring;
    }
}
