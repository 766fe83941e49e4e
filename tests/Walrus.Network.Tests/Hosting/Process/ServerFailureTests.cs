using System.Net.Sockets;
using Npgsql;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Storage;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;
using Walrus.Storage.Slivers;

namespace Walrus.Network.Tests.Hosting.Process;

/// <summary>
/// Tests the classification of failures. A supervisor should restart the process unless it would fail in the same way again.
/// </summary>
public sealed class ServerFailureTests
{
    public static TheoryData<Exception> Passing =>
    [
        new IOException("The ledger journal cannot be reached.", new NpgsqlException("refused", new SocketException(111))),
        new IOException(
            "The database of Orleans cannot be used.",
            new PostgresException("the database system is starting up", "FATAL", "FATAL", "57P03")),
        new StoreUnreachableException("The service does not answer."),
        new JournalLockedException("a database"),
        new JournalFullException("a folder"),
        new TimeoutException(),
        new StackExchange.Redis.RedisConnectionException(
            StackExchange.Redis.ConnectionFailureType.UnableToConnect, StackExchange.Redis.CommandFlags.None,
            "It was not possible to connect."),
        new AggregateException(new SocketException(111)),
    ];

    public static TheoryData<Exception> Lasting =>
    [
        new OptionException("--data: this is a file."),
        new JournalLockedException("a folder", new DeviceLockedException("a folder")),
        new JournalCorruptedException("a file", 1, "it is damaged"),
        new StorageFormatException("Another version."),
        new UnauthorizedAccessException(),
        new FileNotFoundException(),
        new InvalidOperationException("There is no provider 'Tape'."),
    ];

    [Theory]
    [MemberData(nameof(Passing), DisableDiscoveryEnumeration = true)]
    public void External_service_failures_are_transient(Exception failure) => Assert.False(ServerFailure.IsLasting(failure));

    [Theory]
    [MemberData(nameof(Lasting), DisableDiscoveryEnumeration = true)]
    public void Invalid_options_and_files_are_permanent_failures(Exception failure) => Assert.True(ServerFailure.IsLasting(failure));
}
