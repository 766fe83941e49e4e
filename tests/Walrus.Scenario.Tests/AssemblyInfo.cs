using Walrus.Cli.Tests.Support;
using Walrus.S3.Tests;
using Walrus.Support.Servers;

[assembly: AssemblyFixture(typeof(LiveNetwork))]
[assembly: AssemblyFixture(typeof(Networks))]
[assembly: AssemblyFixture(typeof(PostgresServer))]
[assembly: Scenario]
