using System.Diagnostics;
using System.Globalization;

namespace Walrus.Scenario.Tests.Server.Crashes;

/// <summary>The step in storing a blob at which a server kills itself.</summary>
/// <param name="place">The name of the step.</param>
/// <param name="count">How many times the step is reached, including the one that kills the server.</param>
internal sealed class ServerKillPoint(string place, int count)
{
    public const string Received = "received";
    public const string Registered = "registered";
    public const string Ordered = "ordered";
    public const string Appended = "appended";
    public const string AskedToConfirm = "asked to confirm";
    public const string Signed = "signed";
    public const string Confirmed = "confirmed";
    public const string Certified = "certified";

    private const string Variable = "WALRUS_SERVER_TESTS_KILL";

    private int _passed;

    /// <summary>Reads the kill point from the environment. Returns null in the process that runs the tests.</summary>
    public static ServerKillPoint? Asked()
    {
        if (Environment.GetEnvironmentVariable(Variable)?.Split('/') is not [string place, string count])
            return null;
        return new ServerKillPoint(place, int.Parse(count, CultureInfo.InvariantCulture));
    }

    /// <summary>Returns the environment variables that make a process kill itself at this point.</summary>
    public Dictionary<string, string> ToEnvironment() =>
        new() { [Variable] = string.Create(CultureInfo.InvariantCulture, $"{place}/{count}") };

    /// <summary>Records that a step was reached, and kills the process if this is the configured point.</summary>
    public void Pass(string at)
    {
        if (at == place && Interlocked.Increment(ref _passed) == count)
        {
            Process.GetCurrentProcess().Kill();
            throw new UnreachableException();
        }
    }
}
