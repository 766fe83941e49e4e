using Walrus.Cli.Tests.Support;
using Walrus.S3.Tests;

[assembly: AssemblyFixture(typeof(LiveNetwork))]
[assembly: AssemblyFixture(typeof(Networks))]
