using System.Runtime.CompilerServices;

namespace Walrus.Support;

/// <summary>Sets environment variables for each test process and its child processes. Every test project compiles this file.</summary>
internal static class TestEnvironment
{
    [ModuleInitializer]
    public static void Set()
    {
        // Without this, AWS clients query the cloud metadata service for a region or credentials.
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        // By default, short-lived servers spend a tenth of their time remapping compiled code and spin-waiting for work.
        Environment.SetEnvironmentVariable("DOTNET_EnableWriteXorExecute", "0");
        Environment.SetEnvironmentVariable("DOTNET_ThreadPool_UnfairSemaphoreSpinLimit", "0");
    }
}
