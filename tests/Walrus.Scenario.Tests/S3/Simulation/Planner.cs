namespace Walrus.Scenario.Tests.S3.Simulation;

/// <summary>
/// Generates a server's settings and the simulation's steps from a seed. Independent random steps would rarely interact, so the steps are
/// grouped into rounds that mostly use one bucket. Each round writes objects, may take a backup, makes changes, and ends with a restore or
/// a space check.
/// </summary>
internal sealed class Planner(int seed)
{
    private const int Rounds = 3;

    private static readonly string[] Buckets = [Layout.Photos, Layout.Photos, Layout.Documents, Layout.Vault, Layout.Vault];

    private readonly Random _random = new(seed);
    private readonly List<Step> _steps = [];

    private int Archives => _steps.OfType<Step.BackUp>().Count();

    public (Layout Layout, List<Step> Steps) Draw()
    {
        Layout layout = new(
            Shards: Pick(10, 10, 10, 22, 31), NodeMiB: Pick(8, 12), InlineKiB: Pick(4, 64), Pick("full", "balanced", "compact"));
        for (int round = 0; round < Rounds; round++)
            AddRound(Pick(Buckets), layout);
        _steps.AddRange([new Step.CheckSpace(), new Step.CheckIdle(), new Step.CheckReads()]);
        return (layout, _steps);
    }

    private void AddRound(string bucket, Layout layout)
    {
        AddWithPause(DrawWrite(bucket, layout));
        if (Happens(percent: 40))
            AddWithPause(DrawWrite(Pick(Buckets), layout));
        bool backsUp = Happens(percent: 65);
        _steps.Add(backsUp ? DrawBackup() : new Step.Snapshot());
        AddWithPause(bucket == Layout.Vault && Happens(percent: 70) ? new Step.Lock(Pick(20, 100, 100)) : DrawDeletion(bucket));
        if (Happens(percent: 30))
            AddWithPause(DrawSmallFiles(bucket, layout));
        for (int changes = _random.Next(1, 5); changes > 0; changes--)
            AddWithPause(DrawChange(Happens(percent: 70) ? bucket : Pick(Buckets), layout));
        if (Happens(percent: 50))
            _steps.Add(new Step.CheckSpace());
        for (int restores = Pick(0, 1, 1, 1, 2); restores > 0; restores--)
            _steps.AddRange([DrawRestore(backsUp), new Step.Wait(Pick(2, 80, 80)), new Step.CheckReads()]);
    }

    private void AddWithPause(Step step)
    {
        _steps.Add(step);
        if (Happens(percent: 70))
            _steps.Add(new Step.Wait(Pick(2, 2, 20, 80)));
    }

    private Step DrawWrite(string bucket, Layout layout) => _random.Next(10) switch
    {
        // Each of these objects is just large enough to be stored in its own blob.
        < 4 when bucket == Layout.Vault => new Step.Put(bucket, Pick(30, 250, 250), Bytes: layout.InlineKiB * 1800, Clients: 1),
        < 2 => DrawFewPuts(bucket),
        < 3 => DrawSmallFiles(bucket, layout),
        _ => new Step.Fill(bucket, Pick(50, 80, 150, 150), Bytes: Pick(100_000, 100_000, 200_000, 700_000), Clients: Pick(1, 16, 16)),
    };

    private Step DrawChange(string bucket, Layout layout) => _random.Next(20) switch
    {
        < 3 => DrawDeletion(bucket),
        < 4 => DrawSmallFiles(bucket, layout),
        < 6 => DrawWrite(bucket, layout),
        < 8 => new Step.Overwrite(bucket, Pick(10, 50)),
        < 10 => new Step.Copy(bucket, Pick(10, 40), Target: Pick(Buckets)),
        < 12 => new Step.SwitchEncoding(bucket),
        < 13 => new Step.Lock(Pick(10, 50)),
        < 15 => new Step.StopNode(_random.Next(Layout.Nodes)),
        < 16 => Pick<Step>(new Step.StartNode(), new Step.Restart()),
        < 17 => new Step.WaitDays(Pick(1, 3, 9)),
        < 18 => DrawBackup(),
        < 19 => new Step.ReleaseHold(),
        _ => DrawKill(bucket),
    };

    private Step.Kill DrawKill(string bucket)
    {
        Step during = Pick<Step>(DrawFewPuts(bucket), DrawDeletion(bucket), new Step.Overwrite(bucket, 50), new Step.Lock(30));
        return new Step.Kill(during, Blocks: _random.Next(2, 20));
    }

    private Step.Put DrawFewPuts(string bucket) =>
        new(bucket, Count: 12, Pick(2000, 12_000, 90_000), Clients: Pick(1, 4), IsLocked: bucket == Layout.Vault && Happens(percent: 50));

    private Step.Put DrawSmallFiles(string bucket, Layout layout) =>
        new(bucket, Pick(20, 120, 120), Bytes: layout.InlineKiB * 800, Clients: 8);

    private Step.Delete DrawDeletion(string bucket) => new(bucket, Pick(20, 40, 40, 75, 75, 100));

    private Step.BackUp DrawBackup() => new(Pick<int?>(null, null, 2, 60));

    private Step DrawRestore(bool prefersArchive)
    {
        if (Archives == 0 || Happens(percent: prefersArchive ? 15 : 60))
            return new Step.RestoreSnapshot();

        int number = Happens(percent: 60) ? Archives - 1 : _random.Next(Archives);
        (bool withLedger, bool withNames) = Pick((true, true), (true, false), (true, false), (false, true), (false, true));
        return new Step.RestoreArchive(number, withLedger, withNames);
    }

    private bool Happens(int percent) => _random.Next(100) < percent;

    private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];
}
