using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Support;

/// <summary>System calls that .NET lacks, so that tests do not depend on the <c>kill</c> and <c>mv</c> programs.</summary>
internal static class Posix
{
    private const int SigCont = 18, SigStop = 19;

    /// <summary>Suspends or resumes a process, whose sockets stay open. This uses the signal numbers of Linux.</summary>
    public static void SetFrozen(int process, bool isFrozen)
    {
        if (Kill(process, isFrozen ? SigStop : SigCont) != 0)
            throw new Win32Exception();
    }

    public static void Rename(string from, string to)
    {
        if (Rename(Encoding.UTF8.GetBytes($"{from}\0"), Encoding.UTF8.GetBytes($"{to}\0")) != 0)
            throw new Win32Exception();
    }

    /// <summary>
    /// Shuts down the ext4 file system that contains the given file. Neither the ext4 journal nor pending data is written.
    /// </summary>
    public static void ShutDownFileSystem(SafeFileHandle file)
    {
        const uint ShutDown = 0x8004587D;
        uint withoutFlushing = 2;
        if (Control(file, ShutDown, ref withoutFlushing) != 0)
            throw new Win32Exception();
    }

    [DllImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static extern int Control(SafeFileHandle file, nuint request, ref uint argument);

    [DllImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static extern int Kill(int process, int signal);

    [DllImport("libc", EntryPoint = "rename", SetLastError = true)]
    private static extern int Rename(byte[] from, byte[] to);
}
