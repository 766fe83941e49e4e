// Tests must not run in parallel, because MemoryNetwork advances its clock only when the whole process is idle.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)]
