using Walrus.Network.Support.Cli.Support;
using Walrus.Network.Support.S3;

[assembly: AssemblyFixture(typeof(LiveNetwork))]
[assembly: AssemblyFixture(typeof(Networks))]
