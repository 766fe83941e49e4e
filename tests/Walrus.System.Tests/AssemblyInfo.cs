using Walrus.Support.Servers;

[assembly: AssemblyFixture(typeof(AzuriteServer))]
[assembly: AssemblyFixture(typeof(PostgresServer))]
[assembly: AssemblyFixture(typeof(RedisServer))]

// The gate selects tests by this trait, and nothing else runs this program.
[assembly: Needs(Tool.Shell)]
