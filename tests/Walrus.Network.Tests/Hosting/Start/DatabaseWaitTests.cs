using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.Time.Testing;
using Npgsql;
using Walrus.Hosting.Start;

namespace Walrus.Network.Tests.Hosting.Start;

public sealed class DatabaseWaitTests
{
    [Theory]
    [InlineData(PostgresErrorCodes.CannotConnectNow, true)]
    [InlineData(PostgresErrorCodes.AdminShutdown, true)]
    [InlineData(PostgresErrorCodes.CrashShutdown, true)]
    [InlineData(PostgresErrorCodes.ConnectionFailure, true)]
    [InlineData(PostgresErrorCodes.TooManyConnections, true)]
    [InlineData(PostgresErrorCodes.InvalidCatalogName, true)]
    [InlineData(PostgresErrorCodes.ReadOnlySqlTransaction, true)]
    [InlineData(PostgresErrorCodes.InvalidPassword, false)]
    [InlineData(PostgresErrorCodes.InvalidAuthorizationSpecification, false)]
    [InlineData(PostgresErrorCodes.InsufficientPrivilege, false)]
    public void An_answer_of_the_database_is_an_outage_only_if_time_can_change_it(string state, bool isOutage) =>
        Assert.Equal(isOutage, DatabaseWait.IsOutage(new IOException("", new PostgresException("", "FATAL", "FATAL", state))));

    [Theory]
    [InlineData("server login has been failing, try again later (server_login_retry)", true)]
    [InlineData("client_login_timeout (server down)", true)]
    [InlineData("query_wait_timeout", true)]
    [InlineData("no more connections allowed (max_client_conn)", true)]
    [InlineData("the database system is starting up", true)]
    [InlineData("SASL authentication failed", false)]
    [InlineData("no such user", false)]
    [InlineData("server login has been failing, cached error: password authentication failed for user \"u\"", false)]
    public void An_answer_of_a_pooler_is_an_outage_unless_it_refuses_the_login(string text, bool isOutage) =>
        Assert.Equal(isOutage, DatabaseWait.IsOutage(new PostgresException(text, "FATAL", "FATAL", PostgresErrorCodes.ProtocolViolation)));

    [Theory]
    [InlineData(SocketError.HostNotFound)]
    [InlineData(SocketError.TryAgain)]
    [InlineData(SocketError.NoData)]
    public void A_database_without_a_name_has_an_outage(SocketError error)
    {
        SocketException lookup = new((int)error);
        Assert.True(DatabaseWait.IsOutage(lookup));
        Assert.True(DatabaseWait.IsOutage(new NpgsqlException("", new AggregateException(new NpgsqlException("", lookup)))));
        Assert.False(DatabaseWait.IsOutage(new HttpRequestException("", lookup)));
    }

    [Fact]
    public void A_bad_certificate_or_a_taken_port_is_no_outage()
    {
        Assert.False(DatabaseWait.IsOutage(new NpgsqlException("", new AuthenticationException())));
        Assert.False(DatabaseWait.IsOutage(new IOException("", new SocketException((int)SocketError.AddressAlreadyInUse))));
    }

    [Fact]
    public async Task A_reason_is_repeated_only_once_a_minute()
    {
        FakeTimeProvider time = new();
        await using StringWriter console = new();
        DatabaseWait wait = new(time, console);
        for (int second = 0; second < 150; second++)
        {
            Task pause = wait.PauseAfterAsync(new IOException("It is down."), CancellationToken.None);
            time.Advance(TimeSpan.FromSeconds(1));
            await pause;
        }

        Assert.Equal(3, $"{console}".Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
    }
}
