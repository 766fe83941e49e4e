namespace Walrus.Scenario.Tests.Server.Disks.Simulation;

/// <summary>Makes the random choices of a simulation, and records its steps for the failure message.</summary>
internal sealed class Story(int seed)
{
    private readonly Random _random = new(seed);
    private readonly List<string> _steps = [$"Seed {seed}"];

    public void Begin(Accident accident) => _steps.Add($"{accident}");

    public void Tell(string detail) => _steps[^1] += $", {detail}";

    public T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    /// <summary>Picks a number. Both limits are inclusive.</summary>
    public int PickBetween(int least, int most) => _random.Next(least, most + 1);

    /// <summary>Picks the given number of disks. By default, it picks one, two or all of them.</summary>
    public List<SimulatedDisk> PickDisks(IEnumerable<SimulatedDisk> disks, int? count)
    {
        SimulatedDisk[] shuffled = [.. disks];
        _random.Shuffle(shuffled);
        List<SimulatedDisk> picked = [.. shuffled.Take(count ?? Pick(1, 2, shuffled.Length))];
        Tell(string.Join(" and ", picked.Select(static disk => Path.GetFileName(disk.Folder))));
        return picked;
    }

    public override string ToString() => string.Join("\n  ", _steps);
}
