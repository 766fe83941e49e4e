// The classes share a network, and pages show its newest blocks and blobs.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)]
