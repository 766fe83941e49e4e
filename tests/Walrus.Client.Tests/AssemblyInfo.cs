// Tests must not run in parallel, because MemoryNetwork advances its clock only when the whole process is idle.
// The tests that use MemoryNetwork are marked [Scenario], so they do not share a process with the fast tests.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)]
