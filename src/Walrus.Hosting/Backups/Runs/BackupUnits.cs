using Walrus.Hosting.Serving;

namespace Walrus.Hosting.Backups.Runs;

/// <summary>The systemd units that run a given <c>walrus backup --to</c> every night.</summary>
/// <param name="command">The program and its arguments, with absolute paths.</param>
/// <param name="folder">The target's folder, or null for a bucket.</param>
internal sealed class BackupUnits(string[] command, string? folder, string user)
{
    public const string Service = "service", Timer = "timer", BucketVariables = "/etc/walrus/backup-environment";

    private const string TimerUnit = """
        # /etc/systemd/system/walrus-backup.timer
        [Unit]
        Description=Nightly backup of the Walrus server

        [Timer]
        OnCalendar=03:00
        RandomizedDelaySec=30min
        Persistent=true

        [Install]
        WantedBy=timers.target
        """;

    /// <param name="unit"><see cref="Service"/>, <see cref="Timer"/>, or null for both.</param>
    public string Format(string? unit) => unit switch
    {
        Service => FormatService(),
        Timer => TimerUnit,
        _ => $"{FormatService()}\n\n{TimerUnit}",
    };

    private string FormatService()
    {
        ServiceUnit.RequireUserName(user);
        string? runtime = Environment.GetEnvironmentVariable("DOTNET_ROOT");
        IEnumerable<string> words = command.Select(static (word, index) => index == 0 ? word : word.Replace("$", "$$"));
        string?[] lines =
        [
            "# /etc/systemd/system/walrus-backup.service",
            "[Unit]",
            "Description=Backup of the Walrus server",
            "Wants=network-online.target",
            "After=network-online.target walrus.service",
            folder is null ? null : $"RequiresMountsFor={ServiceUnit.Quote(folder)}",
            "",
            "[Service]",
            "Type=oneshot",
            $"User={user}",
            string.IsNullOrEmpty(runtime) ? null : $"Environment={ServiceUnit.Quote($"DOTNET_ROOT={runtime}")}",
            $"EnvironmentFile=-{ServiceUnit.EnvironmentFile}",
            folder is null ? $"EnvironmentFile={BucketVariables}" : null,
            $"ExecStart={string.Join(' ', words.Select(ServiceUnit.Quote))}",
            "Nice=10",
            "NoNewPrivileges=true",
            "UMask=0077",
        ];
        return string.Join('\n', lines.OfType<string>());
    }
}
