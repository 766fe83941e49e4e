using System.Collections.Immutable;
using Walrus.Dashboard.Watching;

namespace Walrus.Dashboard.Views;

/// <summary>An upcoming step in the epoch.</summary>
/// <param name="Title">A short title.</param>
/// <param name="Meaning">A description of the step.</param>
/// <param name="At">The time of the step, or null if it depends on the nodes.</param>
public sealed record Coming(string Title, string Meaning, DateTimeOffset? At)
{
    internal static ImmutableArray<Coming> Of(LedgerFacts ledger, IEnumerable<EpochStage> stages, DateTimeOffset now, DateTimeOffset end)
    {
        uint next = ledger.Status.Epoch.Value + 1;
        IEnumerable<Coming> steps = stages
            .Where(stage => stage.Begins > now && stage.Kind != StageKind.Closing)
            .Select(static stage => new Coming(stage.Title, stage.Meaning, stage.Begins));
        return [.. steps, new Coming($"Epoch {next} begins", Change(ledger), end)];
    }

    private static string Change(LedgerFacts ledger)
    {
        if (ledger.Next is not { } next)
            return "No committee can be chosen yet: no node has stake.";
        string when = ledger.IsNextChosen ? "" : " at current stakes";
        int moving = ShardMap.CountMoves(ledger.Current, next);
        if (moving == 0)
            return $"No shards will move{when}.";
        string[] joining = [.. next.Except(ledger.Current).Select(ledger.NameOf)];
        string[] leaving = [.. ledger.Current.Except(next).Select(ledger.NameOf)];
        return $"{Words.Count(moving, "shard")} will move{when}{Part(joining, "joins", "join")}{Part(leaving, "leaves", "leave")}.";
    }

    private static string Part(string[] names, string one, string many) =>
        names.Length == 0 ? "" : $"; {Words.List(names)} {(names.Length == 1 ? one : many)}";
}
