using System.Text.Json;
using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.Hosting.Backups.Targets;

namespace Walrus.Hosting.Backups.Runs;

/// <summary>Prints the results of <see cref="TargetCommands"/>. With <c>--json</c>, standard output gets exactly one document.</summary>
internal sealed class TargetReports(TextWriter output, TextWriter error, bool isJson)
{
    public void Print(RunResult run, string place)
    {
        StoredBackup backup = run.Backup;
        Print(run,
        [
            $"backup       {backup.Number} in {place}, of {HumanText.Time(backup.Taken)}",
            $"contents     {Describe(backup.Blobs, backup.Bytes)}",
            .. run.FirstBlock is { } first ? [$"ledger       from the signed snapshot at block {first}"] : Array.Empty<string>(),
            $"sent         {Describe(run.CopiedBlobs, run.CopiedBytes)}, and the archive, {HumanText.Size(run.ArchiveBytes)}",
            $"state        {DescribeState(backup)}",
        ]);
        if (backup.IsComplete)
            return;

        foreach (S3FindingBody lost in run.LostObjects)
        {
            string which = lost.UploadId is not null ? ", an unfinished upload" : lost.VersionId is { } id ? $", version {id}" : "";
            error.WriteLine($"Not backed up: s3://{lost.Bucket}/{lost.Key}{which}".Visible());
        }

        error.WriteLine(
            $"Error: The backup lacks {HumanText.Count(backup.Lost, "blob")} that the server cannot read, so nothing was pruned. Follow "
            + "`walrus status` and `walrus s3 verify`, store again or delete what is lost, and back up again.");
    }

    /// <param name="isAlone">Whether no backup was printed before.</param>
    public void Print(PruningResult pruned, bool isAlone)
    {
        string line = $"pruned       {HumanText.Count(pruned.Backups, "backup")} and {HumanText.Count(pruned.Blobs, "blob")}";
        if (isJson && !isAlone)
            error.WriteLine(line);
        else
            Print(pruned, [line]);
    }

    public void Print(List<StoredBackup> backups) => Print(backups,
    [
        $"{"backup",-8}{"taken",-22}{"blobs",12}{"size",12}  state",
        .. backups.Select(static backup => $"{backup.Number,-8}{HumanText.Time(backup.Taken),-22}{HumanText.Number(backup.Blobs),12}"
            + $"{HumanText.Size(backup.Bytes),12}  {DescribeState(backup)}"),
    ]);

    public void Print(CheckResult check)
    {
        Print(check,
        [
            .. check.Damage.Select(static damage => $"damaged      backup {damage.Backup}{(damage.Blob is { } id ? $", blob {id}" : "")}: "
                + damage.Reason),
            $"checked      {HumanText.Count(check.Backups, "backup")}, {Describe(check.Blobs, check.Bytes)}",
        ]);
        if (check.Backups == 0)
            error.WriteLine("Error: No backup in this target has been finished.");
        if (check.Damage.Exists(static damage => damage.Blob is null))
            error.WriteLine($"Error: A backup cannot be restored. {TargetCheck.RemovalAdvice}");
        if (check.Damaged - check.Damage.Count(static damage => damage.Blob is null) is > 0 and long blobs)
        {
            error.WriteLine(
                $"Error: A restore would lack {HumanText.Count(blobs, "blob")}. The next run replaces those that the server still has.");
        }
    }

    private static string Describe(long blobs, long bytes) => $"{HumanText.Count(blobs, "blob")}, {HumanText.Size(bytes)}";

    private static string DescribeState(StoredBackup backup) =>
        DescribeBlobs(backup) + (backup.MayBeDrill ? "; its server was restored, and may be a drill" : "");

    private static string DescribeBlobs(StoredBackup backup) => backup switch
    {
        { Lost: > 0 } => $"incomplete: {HumanText.Count(backup.Lost, "blob")} could not be read",
        { Absent: > 0 } => $"complete, without {HumanText.Count(backup.Absent, "deleted, blocked or invalid blob")}",
        _ => "complete",
    };

    private void Print<T>(T result, string[] lines)
    {
        if (isJson)
            output.WriteLine(JsonSerializer.Serialize(result, BackupArchive.Json));
        else
            Array.ForEach(lines, line => output.WriteLine(line.Visible()));
    }
}
