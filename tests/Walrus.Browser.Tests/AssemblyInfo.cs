using Walrus.Browser.Tests;

// Tests run sequentially, because they share one network and stop its nodes.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)]
[assembly: AssemblyFixture(typeof(Browser))]
[assembly: AssemblyFixture(typeof(Network))]
[assembly: Needs(Tool.Chromium)]
