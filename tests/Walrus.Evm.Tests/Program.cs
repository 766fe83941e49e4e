using Walrus.Hosting;
using Xunit.MicrosoftTestingPlatform;

namespace Walrus.Evm.Tests;

/// <summary>Runs the tests, or runs the server with a kill point when a test starts this assembly as a child process.</summary>
internal static class Program
{
    public static Task<int> Main(string[] arguments) => ServerKillPoint.Asked() is { } point
        ? WalrusServer.RunAsync(arguments, builder => KillingServer.Arm(builder, point))
        : TestPlatformTestFramework.RunAsync(arguments, SelfRegisteredExtensions.AddSelfRegisteredExtensions);
}
