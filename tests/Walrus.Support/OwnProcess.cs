using System.Diagnostics;
using Xunit.Sdk;

namespace Walrus.Support;

/// <summary>Isolates a test that observes or changes the state of its whole process.</summary>
internal static class OwnProcess
{
    private const string Variable = "WALRUS_TEST_IS_ALONE";

    /// <summary>Starts a child process that runs only the current test, and runs the given action in that process.</summary>
    public static Task RunAsync(Action body) => RunAsync(() =>
    {
        body();
        return Task.CompletedTask;
    });

    /// <inheritdoc cref="RunAsync(Action)"/>
    public static async Task RunAsync(Func<Task> body)
    {
        if (Environment.GetEnvironmentVariable(Variable) is not null)
        {
            await body();
            return;
        }

        ITestCase test = TestContext.Current.TestCase!;
        ProcessStartInfo start = new(Environment.ProcessPath!, ["--filter-method", $"{test.TestClassName}.{test.TestMethodName}"])
        {
            Environment = { [Variable] = "1" },
        };
        // Remove the test platform's variables, or the child process would connect to this process's test runner.
        string[] inherited = [.. start.Environment.Keys.Where(static name => name.StartsWith("TESTINGPLATFORM", StringComparison.Ordinal))];
        foreach (string name in inherited)
            start.Environment.Remove(name);

        CommandRun run = await CommandRun.OfAsync(start);
        Assert.True(run.ExitCode == 0, run.Out + run.Error);
    }
}
