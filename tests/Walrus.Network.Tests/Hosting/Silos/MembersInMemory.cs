namespace Walrus.Network.Tests.Hosting.Silos;

/// <summary>An in-memory membership table in which all members are active.</summary>
internal sealed class MembersInMemory(params SiloAddress[] silos) : IMembershipTable
{
    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _suspected = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<(SiloAddress Silo, SiloAddress By)> _suspicions = [];
    private int _reads;

    /// <summary>Completes when the code under test records a suspicion against a member.</summary>
    public Task Suspected => _suspected.Task;

    /// <summary>The number of times that the table was read.</summary>
    public int Reads => Volatile.Read(ref _reads);

    /// <summary>Returns the time of the members' last heartbeat.</summary>
    public Func<DateTime> Heartbeat { get; init; } = static () => default;

    public string SiloName { get; init; } = "Silo_1";

    public void Suspect(SiloAddress silo, SiloAddress by)
    {
        lock (_lock)
            _suspicions.Add((silo, by));
    }

    public Task<MembershipTableData> ReadAll()
    {
        Interlocked.Increment(ref _reads);
        lock (_lock)
            return Task.FromResult(
                new MembershipTableData([.. silos.Select(silo => Tuple.Create(Entry(silo), "1"))], new TableVersion(1, "1")));
    }

    public Task<bool> UpdateRow(MembershipEntry entry, string etag, TableVersion tableVersion)
    {
        Suspect(entry.SiloAddress, entry.SuspectTimes!.Single().Item1);
        _suspected.TrySetResult();
        return Task.FromResult(true);
    }

    public Task InitializeMembershipTable(bool tryInitTableVersion) => throw new NotSupportedException();

    public Task DeleteMembershipTableEntries(string clusterId) => throw new NotSupportedException();

    public Task CleanupDefunctSiloEntries(DateTimeOffset beforeDate) => throw new NotSupportedException();

    public Task<MembershipTableData> ReadRow(SiloAddress key) => throw new NotSupportedException();

    public Task<bool> InsertRow(MembershipEntry entry, TableVersion tableVersion) => throw new NotSupportedException();

    public Task UpdateIAmAlive(MembershipEntry entry) => throw new NotSupportedException();

    private MembershipEntry Entry(SiloAddress silo)
    {
        MembershipEntry entry = new() { SiloAddress = silo, SiloName = SiloName, Status = SiloStatus.Active, IAmAliveTime = Heartbeat() };
        foreach ((_, SiloAddress by) in _suspicions.Where(suspicion => suspicion.Silo.Equals(silo)))
            entry.AddSuspector(by, TimeProvider.System.GetUtcNow().UtcDateTime);
        return entry;
    }
}

internal sealed class LocalSilo(SiloAddress address) : ILocalSiloDetails
{
    public string Name => "self";

    public string ClusterId => "test";

    public string DnsHostName => "localhost";

    public SiloAddress SiloAddress => address;

    public SiloAddress GatewayAddress => SiloAddress.Zero;
}
