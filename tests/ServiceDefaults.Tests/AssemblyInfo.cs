// Instruments with the same name share one stream per process, so stopping another test's web application would end the stream.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)]
