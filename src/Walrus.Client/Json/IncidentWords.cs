using Walrus.Client.Health;
using Walrus.Client.Text;

namespace Walrus.Client.Json;

/// <summary>The titles of incidents. They contain no host names or paths.</summary>
internal static class IncidentWords
{
    /// <summary>Returns a title such as "node-3 was down". It is in the present tense while the incident lasts.</summary>
    public static string Describe(IncidentBody incident) => incident switch
    {
        { Nodes: not null } => DescribeDisk(incident),
        { Stages: { } stages } when stages.Any(static stage => stage.Kind == IncidentStageBody.Expelled) => DescribeExpulsion(incident),
        { EndMs: null } => incident.GetKind().Title.InPresent(incident.Subject),
        _ => incident.GetKind().Title.InPast(incident.Subject),
    };

    /// <summary>Returns a sentence such as "disk-2 failed at 22:04, and was rebuilt at 22:13."</summary>
    public static string Tell(IncidentBody incident, Func<ulong, string> formatTime)
    {
        (string start, string? end) = (formatTime(incident.StartMs), incident.EndMs is { } endMs ? formatTime(endMs) : null);
        return incident.Nodes is not null ? $"{DescribeDisk(incident, $" at {start}", $" at {end}")}."
            : end is null ? $"{Describe(incident)} since {start}."
            : incident.Count > 1 ? $"{Describe(incident)} {incident.Count} times between {start} and {end}."
            : $"{Describe(incident)} from {start} to {end}.";
    }

    private static string DescribeExpulsion(IncidentBody incident) =>
        $"{incident.Subject?.AsName()} {(incident.IsOngoing() ? "has " : "")}failed its storage proofs, and lost its shards";

    private static string DescribeDisk(IncidentBody incident, string start = "", string end = "")
    {
        ProblemKind kind = incident.GetKind();
        string trouble = kind.IsDiskState ? kind.Title.InPast(incident.Subject) : $"{incident.Subject?.AsName()} lost its data";
        bool isRebuilt = incident.RebuildMs is not null || kind == Problems.DiskFailed;
        return incident switch
        {
            { EndMs: null, RebuildMs: null } => $"{trouble}{start}",
            { EndMs: null } => $"{trouble}{start}, and is being rebuilt",
            _ => $"{trouble}{start}, and {(isRebuilt ? "was rebuilt" : "returned to service")}{end}",
        };
    }
}
