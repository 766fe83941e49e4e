using Microsoft.Extensions.Configuration;
using Npgsql;
using Walrus.Hosting.Options;
using Walrus.Hosting.Stores;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Starts;

[Needs(Tool.Postgres)]
public sealed class ReplacedPrimaryTests
{
    [Fact]
    public async Task The_note_of_a_restore_goes_to_the_later_of_two_primaries()
    {
        await using PostgresServer old = new();
        await using PostgresStandbyServer successor = await PostgresStandbyServer.StartAsync(old);
        await successor.PromoteAsync();
        int oldPort = new NpgsqlConnectionStringBuilder(await old.GetConnectionStringAsync()).Port;

        await StoreAt($"127.0.0.1:{oldPort},127.0.0.1:{successor.Port}").BeginRestoreAsync(aside: null, CancellationToken.None);

        Assert.True(await StoreAt($"127.0.0.1:{successor.Port}").IsRestoreUnfinishedAsync(CancellationToken.None));
    }

    private static PostgresLedgerStore StoreAt(string hosts) =>
        new(ServerOptions.From(new ConfigurationBuilder().Build()) with { PostgresConnection = $"Host={hosts};Username=postgres" });
}
