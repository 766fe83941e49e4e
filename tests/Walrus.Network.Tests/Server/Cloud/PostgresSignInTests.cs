using Npgsql;
using Walrus.Storage.Postgres;

namespace Walrus.Network.Tests.Server.Cloud;

public sealed class PostgresSignInTests
{
    [Theory]
    [InlineData("Host=database", GssEncryptionMode.Disable)]
    [InlineData("Host=database;gssencryptionmode=Prefer", GssEncryptionMode.Prefer)]
    [InlineData("Host=database;GSS Encryption Mode=Require", GssEncryptionMode.Require)]
    public void Kerberos_encryption_is_used_only_on_request(string connection, GssEncryptionMode expected)
    {
        NpgsqlConnectionStringBuilder settings = PostgresSignIn.CreateBuilder(new(connection), "database").ConnectionStringBuilder;

        Assert.Contains($"GSS Encryption Mode={expected}", settings.ConnectionString, StringComparison.Ordinal);
    }
}
