using System.Net;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Hosting.Options;
using Walrus.Hosting.Silos;
using Walrus.Network.Support.Hosting.Orleans;

namespace Walrus.Network.Tests.Hosting.Silos;

/// <summary>Tests the SQLite membership table, through which processes on one machine discover each other.</summary>
public sealed class SqliteMembershipTests : IDisposable
{
    private const string Clustering = "Orleans:Clustering";
    private static readonly DateTime Start = new(2030, 1, 2, 3, 4, 5, 678, DateTimeKind.Utc);

    private readonly TemporaryFolder _folder = Sqlite.CreateFolder();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_membership_entry_round_trips()
    {
        using IHost host = Process("cluster.db");
        IMembershipTable table = await OpenAsync(host);
        Assert.True(await table.InsertRowAsync(Entry(port: 1), new TableVersion(1, "0")));
        MembershipTableData joined = await table.ReadAllAsync();
        (MembershipEntry entry, string etag) = joined.Members.Single();
        entry.Status = SiloStatus.Dead;
        entry.AddSuspector(Silo(2), Start);
        Assert.True(await table.UpdateRowAsync(entry, etag, joined.Version.Next()));
        entry.IAmAliveTime = Start.AddSeconds(5);
        await table.UpdateIAmAliveAsync(entry);

        MembershipTableData read = await table.ReadRowAsync(Silo(1));
        MembershipEntry found = Assert.Single(read.Members).Item1;
        Assert.Equal(2, read.Version.Version);
        Assert.Equal((Silo(1), "silo-1", "host", SiloStatus.Dead), (found.SiloAddress, found.SiloName, found.HostName, found.Status));
        Assert.Equal((Start, Start.AddSeconds(5)), (found.StartTime, found.IAmAliveTime));
        Assert.Equal(Silo(2), Assert.Single(found.SuspectTimes!).Item1);
        Assert.Empty((await table.ReadRowAsync(Silo(3))).Members);
    }

    [Fact]
    public async Task A_change_based_on_a_stale_version_is_rejected()
    {
        using IHost host = Process("cluster.db");
        IMembershipTable table = await OpenAsync(host);
        Assert.True(await table.InsertRowAsync(Entry(port: 1), new TableVersion(1, "0")));
        Assert.False(await table.InsertRowAsync(Entry(port: 2), new TableVersion(1, "0")));
        Assert.False(await table.InsertRowAsync(Entry(port: 1), new TableVersion(2, "1")));
        Assert.False(await table.UpdateRowAsync(Entry(port: 1), "0", new TableVersion(1, "0")));
        Assert.False(await table.UpdateRowAsync(Entry(port: 2), "1", new TableVersion(2, "1")));
        MembershipTableData read = await table.ReadAllAsync();
        Assert.Equal(1, read.Version.Version);
        Assert.Single(read.Members);
    }

    [Fact]
    public async Task Members_that_join_concurrently_are_all_added()
    {
        const int members = 8;
        await Task.WhenAll(Enumerable.Range(1, members).Select(port => Task.Run(async () =>
        {
            using IHost host = Process("cluster.db");
            IMembershipTable table = await OpenAsync(host);
            TableVersion seen;
            do
                seen = (await table.ReadAllAsync()).Version;
            while (!await table.InsertRowAsync(Entry(port), seen.Next()));
        })));
        using IHost reader = Process("cluster.db");
        MembershipTableData read = await (await OpenAsync(reader)).ReadAllAsync();
        Assert.Equal(members, read.Version.Version);
        Assert.Equal(Enumerable.Range(1, members), read.Members.Select(static member => member.Item1.SiloAddress.Endpoint.Port).Order());
    }

    [Fact]
    public async Task Cleanup_removes_only_dead_members()
    {
        using IHost host = Process("cluster.db");
        IMembershipTable table = await OpenAsync(host);
        await table.InsertRowAsync(Entry(port: 1), new TableVersion(1, "0"));
        await table.InsertRowAsync(Entry(port: 2, SiloStatus.Dead), new TableVersion(2, "1"));
        await table.CleanupDefunctSiloEntriesAsync(Start.AddDays(1));
        Assert.Equal(Silo(1), Assert.Single((await table.ReadAllAsync()).Members).Item1.SiloAddress);
    }

    [Fact]
    public async Task An_existing_grain_state_file_can_hold_the_membership_table_without_losing_data()
    {
        string file = _folder.Of(OrleansDefaults.FileName);
        OrleansSqliteSchema.Apply($"Data Source={file}");
        Sqlite.Execute(file, "INSERT INTO grain_state VALUES ('s', 't', 1, 2, '', x'00', 4)");
        using IHost host = Process(OrleansDefaults.FileName);
        Assert.True(await (await OpenAsync(host)).InsertRowAsync(Entry(port: 1), new TableVersion(1, "0")));
        Assert.Equal(1, Sqlite.ReadNumber(file, "SELECT count(*) FROM grain_state"));
        // The schema version is unchanged, so older releases can still use the file.
        Assert.Equal(1, Sqlite.ReadNumber(file, "PRAGMA user_version"));
    }

    [Theory]
    [InlineData("Data Source=:memory:")]
    [InlineData("Mode=ReadWrite")]
    [InlineData("Colour=blue")]
    public void A_connection_string_without_a_file_is_rejected_with_the_section_name(string connection)
    {
        OptionException refused = Assert.Throws<OptionException>(() => Configure(new ConfigurationManager(), connection));
        Assert.StartsWith(Clustering, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_error_includes_the_path_when_the_file_cannot_be_created()
    {
        string nowhere = Path.Combine(_folder.Of("file"), "cluster.db");
        File.WriteAllText(_folder.Of("file"), "");
        IOException refused = Assert.ThrowsAny<IOException>(() => Configure(new ConfigurationManager(), $"Data Source={nowhere}"));
        Assert.Contains(_folder.Of("file"), refused.Message, StringComparison.Ordinal);
    }

    private IHost Process(string file)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        Configure(builder.Configuration, $"Data Source={_folder.Of(file)}");
        builder.UseOrleans(static _ => { });
        return builder.Build();
    }

    private void Configure(IConfigurationManager configuration, string connection)
    {
        configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Orleans:ClusterId"] = "walrus",
            ["Orleans:ServiceId"] = "walrus",
            [$"{Clustering}:ProviderType"] = "AdoNet",
            [$"{Clustering}:Invariant"] = "Microsoft.Data.Sqlite",
            [$"{Clustering}:ConnectionString"] = connection,
        });
        OrleansDefaults.Apply(configuration, dataFolder: null);
    }

    private static async Task<IMembershipTable> OpenAsync(IHost host)
    {
        IMembershipTable table = host.Services.GetRequiredService<IMembershipTable>();
        await table.InitializeMembershipTableAsync(tryInitTableVersion: true);
        return table;
    }

    private static SiloAddress Silo(int port) => SiloAddress.New(IPAddress.Loopback, port, 7);

    private static MembershipEntry Entry(int port, SiloStatus status = SiloStatus.Active) => new()
    {
        SiloAddress = Silo(port),
        SiloName = $"silo-{port}",
        HostName = "host",
        Status = status,
        StartTime = Start,
        IAmAliveTime = Start,
    };
}
