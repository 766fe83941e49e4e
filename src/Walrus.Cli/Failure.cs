using Walrus.Client.Buffers;
using Walrus.Client.Text;
using Walrus.Core;
using Walrus.Core.Parameters;
using Walrus.Core.Platforms;
using Walrus.Evm.Chains;
using Walrus.Ledger.Errors;
using Walrus.Sdk;

namespace Walrus.Cli;

/// <summary>An error message for the user.</summary>
/// <param name="Message">A description of the failure.</param>
/// <param name="Next">The action that the user should take next.</param>
internal sealed record Failure(string Message, string Next)
{
    // EEXIST on every Unix, and ERROR_FILE_EXISTS.
    private const int ExistsOnUnix = 17;
    private const int ExistsOnWindows = unchecked((int)0x80070050);

    public static string TemporaryFolderAdvice =>
        $"Set {(OperatingSystem.IsWindows() ? "TMP" : "TMPDIR")} to a writable folder with enough free space.";

    /// <summary>
    /// Translates an exception into a message for the user, or returns null if the exception indicates a bug in this program.
    /// </summary>
    public static Failure? Explain(Exception exception) => exception switch
    {
        CommandFailedException failed => new Failure(failed.Message, failed.Next),
        ChainUnreachableException silent => new Failure(silent.Message, "Check --chain. A transaction that was sent may still go through."),
        ChainException refused => new Failure(refused.Message, "Check --chain, the addresses, and the balance of the key's account."),
        BlobTooLargeException tooLarge => new Failure(tooLarge.Message, ShardsFor(tooLarge.Size, "--n-shards")),
        UpgradeRequiredException later => new Failure(later.Message, "Nothing is known to be wrong with the ledger."),
        ProtocolException invalid => new Failure(invalid.Message, "The input is damaged, or of the wrong type. Fetch it again."),
        OperationCanceledException => new Failure("Interrupted before the end.", "Run the command again to start over."),
        IOException or UnauthorizedAccessException when TemporaryFile.IsNamedIn(exception) =>
            new Failure($"The temporary folder cannot be written. {exception.Message}", TemporaryFolderAdvice),
        UnauthorizedAccessException denied => new Failure(denied.Message, "Check the permissions of the file and its folder."),
        InvalidDataException damaged => new Failure(damaged.Message, "Restore the file, or choose another one."),
        FolderException folder => new Failure(folder.Message, folder.Advice),
        IOException { HResult: ExistsOnUnix or ExistsOnWindows } taken => new Failure(taken.Message, "Choose another name."),
        IOException io => new Failure(io.Message, "Check the path and the free space."),
        OutOfMemoryException => new Failure("There is not enough memory.", "Use fewer threads, or a machine with more memory."),
        PlatformNotSupportedException or TypeInitializationException when WindowsProcess.LacksRuntime =>
            new Failure(WindowsProcess.RuntimeMissing, WindowsProcess.RuntimeRemedy),
        _ => null,
    };

    /// <summary>Returns the advice for a file that is too large, naming the option that sets the number of shards.</summary>
    public static string ShardsFor(long size, string option) => ShardAdvice.ForBlob(size) is { Shards: var enough }
        ? $"A network of {enough} shards can hold it: {option} {enough}."
        : "Split the file: no network can hold it in one blob.";
}
