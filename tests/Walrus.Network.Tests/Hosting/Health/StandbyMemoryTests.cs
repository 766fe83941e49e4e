using Walrus.Client.Json;
using Walrus.Hosting.Files;
using Walrus.Hosting.Health;
using Walrus.Hosting.Options;
using Walrus.Storage.Postgres;

namespace Walrus.Network.Tests.Hosting.Health;

public sealed class StandbyMemoryTests : IDisposable
{
    private static readonly PostgresReplication Alone = new(WaitsForStandby: false, HasStandby: false, Standbys: null);
    private static readonly PostgresReplication Asynchronous = Alone with { HasStandby = true };
    private static readonly PostgresReplication Waiting = Alone with { WaitsForStandby = true };
    private static readonly PostgresReplication Synchronous = Waiting with { HasStandby = true };

    private readonly TemporaryFolder _data = new();

    public void Dispose() => _data.Dispose();

    [Fact]
    public void A_lost_standby_is_remembered_across_restarts_until_the_operator_says_that_it_is_intended()
    {
        Assert.Equal(DatabaseBody.None, JudgeAfterStart(Asynchronous));
        Assert.Equal(DatabaseBody.Synchronous, JudgeAfterStart(Synchronous));
        Assert.Equal(DatabaseBody.Lost, JudgeAfterStart(Asynchronous));
        Assert.Equal(DatabaseBody.Lost, JudgeAfterStart(Alone));
        Assert.Equal(DatabaseBody.None, JudgeAfterStart(Alone, PostgresStandbyMode.None));
        Assert.Equal(DatabaseBody.None, JudgeAfterStart(Alone));
    }

    [Fact]
    public void A_standby_that_is_required_but_never_came_is_not_remembered()
    {
        Assert.Equal(DatabaseBody.Waiting, JudgeAfterStart(Waiting));
        Assert.Equal(DatabaseBody.Waiting, JudgeAfterStart(Waiting, PostgresStandbyMode.None));
        Assert.Equal(DatabaseBody.None, JudgeAfterStart(Alone));
    }

    [Fact]
    public void Declared_replication_replaces_a_standby()
    {
        Assert.Equal(DatabaseBody.Synchronous, JudgeAfterStart(Synchronous));
        Assert.Equal(DatabaseBody.External, JudgeAfterStart(Alone, PostgresStandbyMode.External));
    }

    [Fact]
    public void The_status_combines_what_nodes_and_gateways_know_and_shows_any_loss()
    {
        DatabaseBody[] reports =
        [
            new("s3db", DatabaseBody.None, HasLedger: false, HasNames: true, SnapshotSecondsAgo: 240),
            new("walrusdb", DatabaseBody.None, HasLedger: true, HasNames: false),
            new("walrusdb", DatabaseBody.Lost, HasLedger: true, HasNames: false, Standbys: [new("db2", IsSynchronous: false, 0)]),
        ];
        Assert.Collection(
            DatabaseBody.Combine(reports).Select(static database => database.Describe(isNamed: true)),
            static ledger => Assert.Matches(@"^The synchronous standby of the database walrusdb is gone.* db2 \(asynchronous", ledger),
            static names => Assert.Matches("^No synchronous standby protects the database s3db.* last snapshot, 4 min", names));
    }

    private string JudgeAfterStart(PostgresReplication found, PostgresStandbyMode mode = PostgresStandbyMode.Auto)
    {
        StandbyMemory memory = new(mode, new DataFolder(_data.Path).HadStandby("walrusdb"));
        string state = memory.Judge(found);
        memory.Save();
        return state;
    }
}
