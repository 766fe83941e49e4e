using System.Text.Json;
using Microsoft.Extensions.Logging;
using Walrus.Client.Json;
using Walrus.Core.Files;
using Walrus.Runtime.Operations.History;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Runtime.Operations.Notifying;

/// <summary>
/// Keeps the notices across restarts. A disk that is full or hangs must not hold up the message about it, so failures are only logged.
/// </summary>
internal sealed partial class NoticeFile(HistoryFolder folder, NetworkClock clock, ILogger<NoticeFile> logger)
{
    private static readonly TimeSpan WriteLimit = TimeSpan.FromSeconds(2);

    private Task _writing = Task.CompletedTask;
    private volatile NoticeBody[]? _saved;
    private volatile bool _isFailing;

    /// <summary>Returns what was saved last, or null if there is nothing that can be read.</summary>
    public NoticeBody[]? Load()
    {
        if (!File.Exists(folder.NoticeFile))
            return null;
        try
        {
            return ApiJson.Read<NoticeBookBody>(JsonElement.Parse(File.ReadAllBytes(folder.NoticeFile))).Notices;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException or FormatException)
        {
            LogUnreadable(logger, folder.NoticeFile, exception.Message);
            return null;
        }
    }

    /// <summary>Saves the book if it has changed, unless an earlier write still hangs.</summary>
    public async Task SaveAsync(NoticeBookBody book)
    {
        if (folder.NoticeFile is not { } path || book.Notices == _saved || !_writing.IsCompleted)
            return;
        _writing = Task.Run(() => Write(path, book));
        try
        {
            await _writing.WaitAsync(WriteLimit, clock.Underlying);
        }
        catch (TimeoutException)
        {
            Report(path, "Its disk does not respond.");
        }
    }

    private void Write(string path, NoticeBookBody book)
    {
        try
        {
            DurableFile.Replace(path, file => JsonSerializer.Serialize(file, book, ApiJson.Writing.GetTypeInfo<NoticeBookBody>()));
            (_saved, _isFailing) = (book.Notices, false);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            Report(path, exception.Message);
        }
    }

    private void Report(string path, string cause)
    {
        if (!_isFailing)
            LogUnwritable(logger, path, cause);
        _isFailing = true;
    }

    [LoggerMessage(1, LogLevel.Warning, "{File} cannot be read, so ongoing incidents may be sent again: {Cause}")]
    private static partial void LogUnreadable(ILogger logger, string file, string cause);

    [LoggerMessage(2, LogLevel.Warning, "{File} cannot be written, so a restart may repeat or lose messages about incidents: {Cause}")]
    private static partial void LogUnwritable(ILogger logger, string file, string cause);
}
