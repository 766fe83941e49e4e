using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Runtime.Operations.Outlook;

/// <summary>Combines the outlooks of a cluster's processes into one list, with the most urgent entry first.</summary>
internal static class ClusterOutlook
{
    public static OutlookBody[] Combine(ProcessStatusBody[] processes, OutlookBody redundancy)
    {
        // Disks and accounts can differ between processes, so they are listed separately. For other entries, use the worst report.
        (string Process, OutlookBody Entry)[] distinct =
        [
            .. from process in processes
               from entry in process.Outlook ?? []
               let place = entry.Kind == OutlookBody.Disk ? process.Name : FindAccount(process, entry)
               group (process.Name, entry) by (entry.Kind, entry.Name, place) into same
               select same.MinBy(static report => (!report.entry.NeedsOperator(), Rank(report.entry))),
        ];
        var namesakes = distinct.ToLookup(static report => (report.Entry.Kind, report.Entry.Name));
        IEnumerable<OutlookBody> entries =
            from report in distinct
            let isAmbiguous = namesakes[(report.Entry.Kind, report.Entry.Name)].Count() > 1
            select isAmbiguous ? report.Entry with { Title = $"{report.Entry.Title} on {report.Process}" } : report.Entry;
        return [.. entries.Prepend(redundancy).Concat(DescribeUnreported(processes)).OrderBy(Rank)];
    }

    /// <param name="troubles">A sentence for each disk that has failed or is being rebuilt. It must not name a folder.</param>
    public static OutlookBody DescribeRedundancy(Margin margin, IEnumerable<string> troubles)
    {
        ToleranceBody tolerance = margin.OfDisks();
        string level = margin.IsBroken ? OutlookBody.Critical
            : margin.IsLow || tolerance.Writes < 0 ? OutlookBody.Warning
            : margin.IsWhole && tolerance.IsMoving != true ? OutlookBody.Ok
            : OutlookBody.Notice;
        string disks = string.Concat(troubles.Select(static trouble => $"{trouble}. "));
        string survives = tolerance.Describe(margin.Layout.Devices is [] ? "node" : "disk");
        string blob = margin.Weakest == EncodingType.RS2 ? "blob" : $"{margin.Weakest.ToName()} blob";
        return new OutlookBody(
            OutlookBody.Redundancy, "shards", "Redundancy", level,
            $"{margin.Held} of {margin.Shards} shards hold their data. {disks}{survives}",
            LosesData: true,
            Consequence: $"A {blob} needs {margin.ToRead} shards to be read or rebuilt.",
            Remedy: "Start or repair failed nodes, replace failed disks, and let repairs finish before you stop another.",
            Margin: tolerance.Reads);
    }

    /// <summary>
    /// Creates an entry for each process that reported no outlook. The entry warns of data loss if that process has a role that renews
    /// blobs and no reporting process has the same role.
    /// </summary>
    private static IEnumerable<OutlookBody> DescribeUnreported(ProcessStatusBody[] processes)
    {
        HashSet<string> covered = [.. from process in processes where process.Outlook is [_, ..] from role in process.Roles select role];
        foreach (ProcessStatusBody process in processes.Where(static process => process.Outlook is null or []))
        {
            string state = process.Answers ? "It is still starting." : "It does not respond.";
            bool renewsAlone = process.Roles.Except(covered).Any(static role => role is "gateway" or "s3");
            yield return new OutlookBody(
                OutlookBody.Process, process.Name, $"The process {process.Name}", OutlookBody.Unknown, state, LosesData: renewsAlone);
        }
    }

    private static string? FindAccount(ProcessStatusBody process, OutlookBody entry) =>
        process.Funds.FirstOrDefault(funds => funds.Account == entry.Name)?.Address.ToString();

    /// <summary>Returns an entry's sort key. Expired content is sorted after everything that can still be saved.</summary>
    private static (int Group, long SecondsLeft) Rank(OutlookBody entry) => entry switch
    {
        { Level: OutlookBody.Notice, SecondsLeft: 0 } => (1, 0),
        _ when entry.MayHideRisk() => (1, 0),
        _ when entry.NeedsAction() => (0, entry.SecondsLeft ?? 0),
        { SecondsLeft: { } seconds } => (2, seconds),
        _ => (entry.Level == OutlookBody.Unknown ? 4 : 3, 0),
    };
}
