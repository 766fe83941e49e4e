using System.Runtime.InteropServices;

namespace Walrus.Core.Platforms;

/// <summary>SIGHUP means that the terminal has closed if the process has one. For a service, it means "reload".</summary>
internal static class HangUp
{
    /// <summary>
    /// Keeps a service running after SIGHUP. It has nothing else to do, because the server reloads changed files every second anyway.
    /// </summary>
    /// <returns>The registration, or null if the process has a terminal.</returns>
    public static PosixSignalRegistration? KeepServiceRunning() => OperatingSystem.IsWindows() || HasTerminal()
        ? null
        : PosixSignalRegistration.Create(PosixSignal.SIGHUP, static signal => signal.Cancel = true);

    private static bool HasTerminal()
    {
        try
        {
            File.OpenHandle("/dev/tty", share: FileShare.ReadWrite).Dispose();
            return true;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
