using System.Net.Sockets;
using Azure;
using Azure.Identity;
using Npgsql;
using Walrus.Core;
using Walrus.Hosting.Options;
using Walrus.Hosting.Silos;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Stores;
using Walrus.Runtime.Replication;
using Walrus.Storage;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;
using Walrus.Storage.Slivers;

namespace Walrus.Hosting.Parts;

/// <summary>Explains and classifies the failures that prevent a server from starting or make it exit.</summary>
internal static class ServerFailure
{
    /// <summary>The exit code for a failure that a restart may fix.</summary>
    public const int ExitCode = 1;

    /// <summary>Describes the failure in one line.</summary>
    public static string Explain(Exception failure)
    {
        for (Exception? cause = failure; cause is not null; cause = cause.InnerException)
        {
            if (IsForeseen(cause))
                return OneLine(cause.Message);
        }

        Exception unforeseen = failure.GetBaseException();
        return $"The server failed: {OneLine(unforeseen.Message)} ({unforeseen.GetType().Name}; "
            + "set Logging__LogLevel__Default=Debug to see where)";
    }

    /// <summary>
    /// Returns whether a restart would fail in the same way, because an option or a file is wrong. Errors and timeouts of remote servers
    /// are considered transient, as are unexpected failures other than configuration errors.
    /// </summary>
    public static bool IsLasting(Exception failure)
    {
        bool isLasting = false;
        for (Exception? cause = failure; cause is not null; cause = cause.InnerException)
        {
            // A process that a pruning has overtaken starts from the journal's new beginning.
            if (IsOfServer(cause) || cause is JournalPrunedException)
                return false;
            isLasting |= IsForeseen(cause) || cause is InvalidOperationException or ArgumentException or OrleansConfigurationException;
        }

        return isLasting;
    }

    private static bool IsOfServer(Exception cause) => cause
        is NpgsqlException or RequestFailedException or AuthenticationFailedException
            or HttpRequestException or SocketException or TimeoutException or StateStoreException
        or StoreUnreachableException or JournalFullException or JournalLockedException { InnerException: not DeviceLockedException };

    private static bool IsForeseen(Exception cause) => cause
        is OptionException or KeyMissingException or WrongNetworkException or StorageException or GrainStateFormatException
        or StateStoreException
        or InvalidDataException or ProtocolException or IOException or UnauthorizedAccessException or SocketException or TimeoutException;

    private static string OneLine(string message) =>
        string.Join(' ', message.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries));
}
