using Walrus.Cli;
using Walrus.Cli.Output;
using Walrus.Client.Files;

if (ImageContainer.IsRunning)
    ImageContainer.ProvideTemporaryFolder(Path.GetFullPath(ServedFolder.Implied), creates: false);
using CommandConsole console = CommandConsole.OfProcess();
return CommandLine.Run(args, console);
