using System.Runtime.InteropServices;

namespace Walrus.Hosting.Hardware;

/// <summary>
/// Describes what a disk has run out of: space, inodes or quota. The operating system's error alone would mislead, because it reports a
/// lack of inodes as a lack of space.
/// </summary>
/// <param name="Predicate">The text that follows the disk's name in a message, such as "is full".</param>
/// <param name="Remedy">The advice for the operator, without a final period.</param>
internal sealed record Shortage(string Predicate, string Remedy)
{
    public static readonly Shortage Space = new("is full", "Free some space");
    public static readonly Shortage Inodes = new("has run out of inodes", "Delete files that other programs keep there");
    public static readonly Shortage Quota = new("has reached its quota", "Raise the quota");

    // The operating system's message for EDQUOT (disk quota exceeded), which is errno 122 on Linux and 69 on macOS.
    private static readonly string QuotaMessage = Marshal.GetPInvokeErrorMessage(OperatingSystem.IsLinux() ? 122 : 69);

    /// <param name="error">The error message of the last write, if it failed.</param>
    public static Shortage Of(DiskSpace space, string? error) => space.LacksInodes ? Inodes : IsQuota(error) ? Quota : Space;

    public static bool IsQuota(string? error) => error?.Contains(QuotaMessage, StringComparison.Ordinal) == true;
}
