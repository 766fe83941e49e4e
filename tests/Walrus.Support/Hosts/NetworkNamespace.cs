using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Support.Hosts;

/// <summary>The network namespace of another process, in which a test can open connections.</summary>
internal sealed class NetworkNamespace(int process) : IDisposable
{
    private readonly SafeFileHandle _network = File.OpenHandle($"/proc/{process}/ns/net");

    /// <summary>Creates a TCP socket in the namespace. The socket can then be used from any thread.</summary>
    public Socket CreateSocket()
    {
        const int Network = 0x4000_0000, Internet = 2, StreamClosedOnExec = 0x8_0001;
        using SafeFileHandle outside = File.OpenHandle("/proc/thread-self/ns/net");
        // Make only system calls until the namespace is restored. Any thread that the runtime started from this one would stay in the
        // other namespace.
        if (SetNamespace(_network, Network) != 0)
            throw new IOException($"Cannot enter the network namespace: {Marshal.GetLastPInvokeErrorMessage()}");
        int socket = OpenSocket(Internet, StreamClosedOnExec, 0), error = Marshal.GetLastPInvokeError();
        if (SetNamespace(outside, Network) != 0)
            Environment.FailFast("Cannot leave the network namespace.");
        return socket >= 0
            ? new Socket(new SafeSocketHandle(socket, ownsHandle: true))
            : throw new IOException($"Cannot create a socket: {Marshal.GetPInvokeErrorMessage(error)}");
    }

    public void Dispose() => _network.Dispose();

#pragma warning disable SYSLIB1054 // Generated marshalling needs unsafe code.
    [DllImport("libc", EntryPoint = "setns", SetLastError = true)]
    private static extern int SetNamespace(SafeFileHandle file, int kind);

    [DllImport("libc", EntryPoint = "socket", SetLastError = true)]
    private static extern int OpenSocket(int family, int type, int protocol);
#pragma warning restore SYSLIB1054
}
