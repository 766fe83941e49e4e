using System.CommandLine;
using Walrus.Cli.Development;
using Walrus.Cli.Options;
using Walrus.Cli.Output;

namespace Walrus.Cli.Serving;

/// <summary><c>walrus serve</c>: runs a production S3 server on the disks of this machine. The server executable implements it.</summary>
internal static class ServeCommand
{
    public static Command Create(CommandConsole console)
    {
        Argument<string[]> disks = new("DISK")
        {
            Description = "A mounted disk, or a pattern such as /mnt/disk{1...4}; those of the last start if not given. "
                + "Any server option may follow, and `walrus serve -- --help` lists them.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        Command command = new("serve", "Founds and runs an S3 server on the disks of this machine. It remembers its options.") { disks };
        return new ForwardedCommand(console, command, parsed => parsed.GetValue(disks) ?? []).With(
            Value("--data", "DIR", "Folder for the keys and names, best on an SSD; /var/lib/walrus for root if not given."),
            Value("--self-signed", "NAMES", "Make a TLS certificate for these comma-separated host names or addresses."),
            Value("--tls-cert", "FILE", "Use this PEM certificate instead."),
            Value("--tls-key", "FILE", "Its private key."),
            Value("--s3-port", "PORT", "Port of S3; 31417 if not given."),
            Value("--dashboard-port", "PORT", "Port of the dashboard; 31416 if not given."),
            Value("--forget", "OPTIONS", "Return these comma-separated options to their defaults."),
            Flag.Create("--remove-disks", "Accept fewer disks than before, and empty the others."),
            Flag.Create("--print-unit", "Print a systemd unit for this server instead of starting it."),
            Value("--user", "NAME", "The user of that unit; walrus if not given."));
    }

    private static Option<string> Value(string name, string unit, string description) =>
        new(name) { Description = description, HelpName = unit };
}
