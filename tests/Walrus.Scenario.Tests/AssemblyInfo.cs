using Walrus.Network.Support.Cli.Support;
using Walrus.Network.Support.S3;
using Walrus.Support.Servers;

[assembly: AssemblyFixture(typeof(LiveNetwork))]
[assembly: AssemblyFixture(typeof(Networks))]
[assembly: AssemblyFixture(typeof(PostgresServer))]
[assembly: Scenario]
