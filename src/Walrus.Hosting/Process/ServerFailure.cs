using System.Net.Sockets;
using Azure;
using Azure.Identity;
using Npgsql;
using Walrus.Client.Founding;
using Walrus.Core;
using Walrus.Grains.Ledger;
using Walrus.Hosting.Options;
using Walrus.Ledger.Stores;
using Walrus.Storage;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;
using Walrus.Storage.Slivers;

namespace Walrus.Hosting.Process;

/// <summary>Why a server did not start, or ended by itself, in one line.</summary>
internal static class ServerFailure
{
    /// <summary>The line.</summary>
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
    /// Whether another start would say the same, because an option or a file is wrong. What a server says, or that it says nothing, may be
    /// different then; and so may an unexpected failure, unless it is the configuration.
    /// </summary>
    public static bool IsLasting(Exception failure)
    {
        bool isLasting = false;
        for (Exception? cause = failure; cause is not null; cause = cause.InnerException)
        {
            if (IsOfServer(cause))
                return false;
            isLasting |= IsForeseen(cause) || cause is InvalidOperationException or ArgumentException or OrleansConfigurationException;
        }

        return isLasting;
    }

    /// <summary>Whether PostgreSQL did not answer in time. The cause may also be that this process had too little CPU to ask.</summary>
    public static bool IsDatabaseTimeout(Exception failure)
    {
        for (Exception? cause = failure; cause is not null; cause = cause.InnerException)
        {
            if (cause is NpgsqlException { InnerException: TimeoutException })
                return true;
        }

        return false;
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
