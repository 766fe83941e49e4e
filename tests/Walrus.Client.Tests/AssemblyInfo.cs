// Tests must not run in parallel, because MemoryNetwork advances its clock only when the whole process is idle.
// Its tests are scenarios, so they run in a different process than the fast tier.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)]
