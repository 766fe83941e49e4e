using System.Security.AccessControl;
using System.Security.Principal;
using Walrus.Core.Files;

namespace Walrus.Core.Tests.Files;

public sealed class PortableFileTests : IDisposable
{
    private static readonly IOException InUse = new("The file is in use.", unchecked((int)0x80070020));

    private readonly string _folder = Directory.CreateTempSubdirectory("walrus-portable-").FullName;
    private readonly List<int> _pauses = [];

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Other_users_cannot_open_a_private_file()
    {
        string file = Path.Combine(_folder, "key");
        using (FileStream stream = PortableFile.CreatePrivate(file))
            stream.Write("secret"u8);

        Assert.Equal("secret", File.ReadAllText(file));
        Assert.Throws<IOException>(() => PortableFile.CreatePrivate(file));
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
            return;
        }

        using WindowsIdentity current = WindowsIdentity.GetCurrent();
        string[] systemAdministratorsAndUser = ["S-1-5-18", "S-1-5-32-544", current.User!.Value];
        foreach (AuthorizationRule rule in new FileInfo(file).GetAccessControl().GetAccessRules(true, true, typeof(SecurityIdentifier)))
            Assert.Contains(rule.IdentityReference.Value, systemAdministratorsAndUser);
    }

    [Fact]
    public void An_operation_on_a_briefly_locked_file_is_retried()
    {
        Queue<Exception> failures = new([InUse, new UnauthorizedAccessException(), InUse]);
        bool changed = false;
        PortableFile.RetryWhileInUse(() => changed = failures.TryDequeue(out Exception? failure) ? throw failure : true, _pauses.Add);
        Assert.True(changed);
        Assert.Equal([1, 2, 4], _pauses);
    }

    [Fact]
    public void An_operation_on_a_file_that_stays_locked_fails_after_two_seconds()
    {
        Assert.Same(InUse, Assert.Throws<IOException>(() => PortableFile.RetryWhileInUse(() => throw InUse, _pauses.Add)));
        Assert.Equal(2047, _pauses.Sum());
    }

    [Fact]
    public void Failures_that_are_not_caused_by_a_file_lock_are_not_retried()
    {
        Assert.Throws<FileNotFoundException>(() => PortableFile.RetryWhileInUse(() => throw new FileNotFoundException(), _pauses.Add));
        Assert.Empty(_pauses);
    }

    [Fact]
    public async Task A_move_succeeds_even_if_a_reader_briefly_holds_the_target_open()
    {
        string from = Path.Combine(_folder, "new"), to = Path.Combine(_folder, "old");
        await File.WriteAllTextAsync(from, "new");
        await File.WriteAllTextAsync(to, "old");
        using FileStream reader = File.OpenRead(to);
        PortableFile.RetryWhileInUse(() => File.Move(from, to, overwrite: true), _ => reader.Close());
        Assert.Equal("new", await File.ReadAllTextAsync(to));
    }
}
