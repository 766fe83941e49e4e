using Walrus.Support.Servers;

[assembly: AssemblyFixture(typeof(PostgresServer))]
