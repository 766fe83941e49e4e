using Microsoft.Extensions.Logging;

namespace Walrus.Runtime.Replication.State;

/// <summary>Logs the progress of a state rebuild or a slow startup. It logs warnings, so that they appear on the console.</summary>
internal sealed partial class StartProgress(ILogger logger, TimeProvider time)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private long _loggedAt;
    private long _journalHead;
    private bool _hasLogged;
    private bool _isRunning;

    public void Begin(long journalHead)
    {
        _journalHead = journalHead;
        _loggedAt = time.GetTimestamp();
        _isRunning = true;
    }

    public void Rebuilding(string reason)
    {
        _hasLogged = true;
        Log.Rebuilding(logger, reason);
    }

    public void Loading(ulong height, long entries)
    {
        if (StartsLine())
            Log.Loading(logger, height, entries);
    }

    public void Replayed(long position)
    {
        _journalHead = Math.Max(position, _journalHead);
        if (StartsLine())
            Log.Replaying(logger, position, _journalHead);
    }

    public void End(ulong height)
    {
        if (_isRunning && _hasLogged)
            Log.Ready(logger, height);
        _isRunning = false;
    }

    private bool StartsLine()
    {
        if (!_isRunning || time.GetElapsedTime(_loggedAt) < Interval)
            return false;
        _loggedAt = time.GetTimestamp();
        _hasLogged = true;
        return true;
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "{Reason} Rebuilding it from the newest snapshot and the journal.")]
        public static partial void Rebuilding(ILogger logger, string reason);

        [LoggerMessage(2, LogLevel.Warning, "Loading the ledger's snapshot of block {Height}: {Entries} entries so far.")]
        public static partial void Loading(ILogger logger, ulong height, long entries);

        [LoggerMessage(3, LogLevel.Warning, "Replayed the ledger's journal up to entry {Position} of {Head}.")]
        public static partial void Replaying(ILogger logger, long position, long head);

        [LoggerMessage(4, LogLevel.Warning, "The ledger's state is ready at block {Height}.")]
        public static partial void Ready(ILogger logger, ulong height);
    }
}
