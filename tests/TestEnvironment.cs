using System.Runtime.CompilerServices;

namespace Walrus.Support;

/// <summary>The environment of each test program and of the processes that it starts. Every test project compiles this file.</summary>
internal static class TestEnvironment
{
    [ModuleInitializer]
    public static void Set()
    {
        // Without this, AWS clients ask a cloud's metadata service for a region or credentials.
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        // Short-lived servers spend a tenth of their time remapping compiled code and spinning for work.
        Environment.SetEnvironmentVariable("DOTNET_EnableWriteXorExecute", "0");
        Environment.SetEnvironmentVariable("DOTNET_ThreadPool_UnfairSemaphoreSpinLimit", "0");
    }
}
