// Tests run sequentially, because the classes share a network and the pages show its newest blocks and blobs.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)]
