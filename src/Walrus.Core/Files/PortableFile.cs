using System.Diagnostics.CodeAnalysis;
using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace Walrus.Core.Files;

/// <summary>File operations that need extra work on Windows to behave as they do on Unix.</summary>
internal static class PortableFile
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const int SharingViolation = unchecked((int)0x80070020), LockViolation = unchecked((int)0x80070021);

    // The pause between retries doubles up to this limit, so all pauses add up to two seconds.
    private const int MaxPauseMilliseconds = 1024;

    public static void Move(string from, string to, bool overwrite = false) => Run(() => File.Move(from, to, overwrite));

    /// <summary>Returns whether a path does not exist. Unlike in <c>File.Exists</c>, other errors do not count.</summary>
    public static bool IsGone(string path)
    {
        try
        {
            File.GetAttributes(path);
            return false;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            return ex is FileNotFoundException or DirectoryNotFoundException;
        }
    }

    public static void Delete(string path) => Run(() => File.Delete(path));

    /// <summary>Creates a new file that is inaccessible to other users from the moment it is created.</summary>
    public static FileStream CreatePrivate(string path, FileOptions options = FileOptions.None, int bufferSize = 1)
    {
        if (OperatingSystem.IsWindows())
        {
            FileSecurity security = Private(new FileSecurity(), InheritanceFlags.None);
            return new FileInfo(path).Create(FileMode.CreateNew, FileSystemRights.Modify, FileShare.Read, bufferSize, options, security);
        }

        return new FileStream(path, new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Options = options,
            BufferSize = bufferSize,
            UnixCreateMode = OwnerOnly,
        });
    }

    /// <summary>Makes a folder and its files inaccessible to other users.</summary>
    public static void MakeFolderPrivate(string path)
    {
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, OwnerOnly | UnixFileMode.UserExecute);
            return;
        }

        const InheritanceFlags Contents = InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit;
        new DirectoryInfo(path).SetAccessControl(Private(new DirectorySecurity(), Contents));
    }

    /// <summary>
    /// Retries an operation, because Windows cannot rename or delete a file while a virus scanner or an indexer has it open.
    /// </summary>
    internal static void RetryWhileInUse(Action change, Action<int> pause)
    {
        for (int milliseconds = 1; ; milliseconds *= 2)
        {
            try
            {
                change();
                return;
            }
            catch (Exception ex) when (milliseconds <= MaxPauseMilliseconds && MayBeInUse(ex))
            {
                pause(milliseconds);
            }
        }
    }

    // Returns whether a failure may be caused by another process having the file open. Windows reports an attempt to replace an open file
    // as "access denied".
    private static bool MayBeInUse(Exception failure) =>
        failure is UnauthorizedAccessException or IOException { HResult: SharingViolation or LockViolation };

    [SuppressMessage("ApiDesign", "RS0030", Justification = "It waits for another program, which no clock of ours moves.")]
    private static void Run(Action change)
    {
        if (OperatingSystem.IsWindows())
            RetryWhileInUse(change, Thread.Sleep);
        else
            change();
    }

    /// <summary>Disables inheritance, and grants access only to the current user, the system account and administrators.</summary>
    [SupportedOSPlatform("windows")]
    private static T Private<T>(T security, InheritanceFlags inheritance)
        where T : FileSystemSecurity
    {
        using WindowsIdentity current = WindowsIdentity.GetCurrent();
        SecurityIdentifier[] accounts =
            [current.User!, new(WellKnownSidType.LocalSystemSid, null), new(WellKnownSidType.BuiltinAdministratorsSid, null)];
        security.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        foreach (SecurityIdentifier account in accounts)
            security.AddAccessRule(new(account, FileSystemRights.FullControl, inheritance, PropagationFlags.None, AccessControlType.Allow));
        return security;
    }
}
