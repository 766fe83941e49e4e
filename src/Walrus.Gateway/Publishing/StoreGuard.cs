using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Walrus.Client.Buffers;
using Walrus.Client.Http;
using Walrus.Client.Writing;
using Walrus.Core.Quilts;
using Walrus.Gateway.Http;
using Walrus.Grains.Ledger;
using Walrus.Storage.Spooling;

namespace Walrus.Gateway.Publishing;

/// <summary>Stands around every store and says what keeps it from being done (HTTP API 2, 5).</summary>
internal sealed partial class StoreGuard(ILogger logger)
{
    // Logged when it begins, not for each upload.
    private bool _isDiskFull;

    /// <summary>Runs a store and answers its failures.</summary>
    public async Task RunAsync(HttpContext http, Func<Task> store)
    {
        try
        {
            await store();
        }
        catch (Exception failure) when (RefusalFor(failure) is { } refusal)
        {
            if (failure is SpoolFullException { IsDiskFull: true } && !Interlocked.Exchange(ref _isDiskFull, true))
                Log.DiskFull(logger);
            await http.RefuseAsync(refusal);
        }
    }

    /// <summary>A body has been taken in.</summary>
    public void NoteRoom() => Volatile.Write(ref _isDiskFull, false);

    /// <summary>The layers below the gateway know nothing of HTTP: this is what their failures mean to a writer.</summary>
    private static RefusalException? RefusalFor(Exception failure) => failure switch
    {
        RefusalException refusal => refusal,
        MemoryBudgetException => new(StatusCodes.Status429TooManyRequests, "the publisher has no memory left to encode this blob; please try again later"),
        SpoolFullException full => new(ErrorStatus.Unavailable, full.IsDiskFull ? "DISK_FULL" : "SPOOL_FULL", $"the gateway has no room for this upload: {full.Message}"),
        LedgerRefusedException refused => new(refused.ToEnvelope()),
        InsufficientConfirmationsException => new(ErrorStatus.DeadlineExceeded, "INSUFFICIENT_CONFIRMATIONS", failure.Message),
        QuiltRefusedException => Refusals.Invalid(failure.Message),
        _ => null,
    };

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "The disk of the spool folder is full: uploads are refused until there is room.")]
        public static partial void DiskFull(ILogger logger);
    }
}
