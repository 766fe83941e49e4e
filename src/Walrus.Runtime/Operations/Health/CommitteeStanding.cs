using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Networks;

namespace Walrus.Runtime.Operations.Health;

/// <summary>The reason why a node is not selected for the committee.</summary>
internal enum Exclusion
{
    None,
    Retired,
    Absent,
    Expelled,
    LowStake,
}

/// <summary>
/// Describes whether a node keeps its shards, loses them or has none. It also gives the reason, and what the operator can do. The network
/// status and the dashboard both show this information.
/// </summary>
/// <param name="Epoch">The current epoch.</param>
internal sealed record CommitteeStanding(Exclusion Exclusion, uint Epoch)
{
    public bool IsMember { get; init; }

    /// <summary>Whether the node is in the next committee. Until that committee is selected, this is a prediction.</summary>
    public bool IsInNext { get; init; }

    /// <summary>
    /// Whether the node keeps its shards although it is absent or suspended. This happens if the other nodes cannot safely take the shards,
    /// for example because they lack space.
    /// </summary>
    public bool IsKept { get; init; }

    /// <summary>Whether the node was excluded because of its own faults.</summary>
    public bool IsAtFault => Exclusion is Exclusion.Absent or Exclusion.Expelled;

    private bool IsSuspended { get; init; }

    private bool IsOpenNetwork { get; init; }

    private string Url { get; init; } = "";

    public static CommitteeStanding Of(LedgerMachine machine, StorageNode node) =>
        Of(machine, node, machine.ForecastCommittee(), machine.IsKept(node.Id));

    /// <param name="planned">The committee that would be selected with the current stakes.</param>
    public static CommitteeStanding Of(LedgerMachine machine, StorageNode node, Committee planned, bool isKept)
    {
        bool isSelected = planned.Find(node.Id) is not null && !isKept;
        return new CommitteeStanding(isSelected ? Exclusion.None : FindExclusion(machine, node), machine.Epoch.Value)
        {
            IsMember = machine.CurrentCommittee.Find(node.Id) is not null,
            IsInNext = (machine.NextCommittee ?? planned).Find(node.Id) is not null,
            IsKept = isKept,
            IsSuspended = machine.Challenge.Suspended.Contains(node.Id),
            IsOpenNetwork = machine.IsActive(Feature.OpenNetwork),
            Url = node.Url,
        };
    }

    /// <summary>Returns whether a node is barred from committee selection until it rejoins. More stake does not help.</summary>
    public static bool IsShutOut(LedgerMachine machine, ObjectId node) =>
        machine.IsActive(Feature.OpenNetwork) ? machine.IsAbsent(node) : IsExpelled(machine, node);

    /// <summary>Returns a clause that can follow "because".</summary>
    public static string Explain(Exclusion exclusion) => exclusion switch
    {
        Exclusion.Retired => "its operator retired it",
        Exclusion.Absent => "it counts as absent",
        Exclusion.Expelled => "it failed at least two storage challenges in a row",
        Exclusion.LowStake => "its stake is too small for a shard",
        _ => throw new ArgumentOutOfRangeException(nameof(exclusion)),
    };

    /// <summary>Returns the warning to print after the node's name, or null if there is nothing to report.</summary>
    public string? Describe() => this switch
    {
        { IsKept: true } => "keeps its shards, but is not paid until it works and holds their data.",
        { Exclusion: Exclusion.None, IsMember: true, IsInNext: false } =>
            $"has no shards in epoch {Epoch + 1}, but gets some again in epoch {Epoch + 2}.",
        { Exclusion: Exclusion.None } => null,
        { IsInNext: true } => $"loses its shards when epoch {Epoch + 2} begins, because {Explain(Exclusion)}.",
        { IsMember: true } => $"loses its shards when epoch {Epoch + 1} begins, because {Explain(Exclusion)}.",
        { Exclusion: Exclusion.LowStake } => "has too little stake for a shard.",
        { Exclusion: Exclusion.Expelled } => $"was expelled, because {Explain(Exclusion)}.",
        _ => $"has no shards, because {Explain(Exclusion)}.",
    };

    /// <summary>Returns advice on how the node can get shards and rewards again, or null if no action is needed.</summary>
    /// <param name="hasDisks">Whether the node runs with <c>--disks</c>, in which case it rejoins automatically.</param>
    /// <param name="mayBeDown">Whether the node is not known to respond.</param>
    public string? Advise(bool hasDisks, bool mayBeDown)
    {
        string repair = mayBeDown ? "Make sure that it runs, and repair what made it fail." : "Repair what made it fail.";
        return this switch
        {
            { IsKept: true } => "Repair it, or add a node.",
            { Exclusion: Exclusion.LowStake } => "`walrus node add` stakes enough.",
            { IsAtFault: false } => null,
            _ when IsOpenNetwork || hasDisks => "It returns by itself once it runs and has no other problem.",
            { IsMember: true } => $"{repair} If it passes this epoch's challenge, it gets shards again in epoch {Epoch + 2}.",
            { IsSuspended: true } => $"{repair} Once the committee of epoch {Epoch + 1} is chosen, run {FormatReturnCommand()}.",
            _ => $"{repair} Then run {FormatReturnCommand()}.",
        };
    }

    private static bool IsExpelled(LedgerMachine machine, ObjectId node) =>
        machine.Challenge.Suspended.Contains(node) || machine.CouldRejoin(node);

    private static Exclusion FindExclusion(LedgerMachine machine, StorageNode node) =>
        node.IsRetired ? Exclusion.Retired
        : machine.IsAbsent(node.Id) ? Exclusion.Absent
        : IsExpelled(machine, node.Id) ? Exclusion.Expelled
        : Exclusion.LowStake;

    // Replaces the URL with a placeholder if the URL contains special characters. Anyone can register a node's URL, and users paste the
    // returned command into a shell.
    private string FormatReturnCommand()
    {
        bool isPlain = Url.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is ':' or '/' or '.' or '-' or '_');
        return $"`walrus node add {(isPlain ? Url : "URL")}{KeyLocation.Placeholder}`";
    }
}
