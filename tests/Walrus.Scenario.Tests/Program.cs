using Walrus.Hosting;
using Walrus.Scenario.Tests.Server.Crashes;
using Walrus.Scenario.Tests.Server.OldData;
using Xunit.MicrosoftTestingPlatform;

namespace Walrus.Scenario.Tests;

/// <summary>
/// Runs the tests. It can also run as a server that a test kills, or record data for upgrade tests with <c>record Walrus.Server.dll
/// FOLDER</c>.
/// </summary>
internal static class Program
{
    public static Task<int> Main(string[] arguments)
    {
        if (arguments is [DataRecorder.Verb, string commit, string folder])
            return DataRecorder.RunAsync(commit, folder);
        return ServerKillPoint.Asked() is { } point
            ? WalrusServer.RunAsync(arguments, builder => KillingServer.Arm(builder, point))
            : TestPlatformTestFramework.RunAsync(arguments, SelfRegisteredExtensions.AddSelfRegisteredExtensions);
    }
}
