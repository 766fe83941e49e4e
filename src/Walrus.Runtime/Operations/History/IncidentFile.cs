using System.Text.Json;
using Microsoft.Extensions.Logging;
using Walrus.Client.Json;
using Walrus.Core.Files;

namespace Walrus.Runtime.Operations.History;

/// <summary>Keeps a process's incidents across restarts.</summary>
internal sealed partial class IncidentFile(HistoryFolder folder, ILogger<IncidentFile> logger)
{
    /// <summary>Returns what was saved last, or null if there is nothing that can be read.</summary>
    public SavedIncidents? Load()
    {
        if (!File.Exists(folder.IncidentFile))
            return null;
        try
        {
            using JsonDocument json = JsonDocument.Parse(File.ReadAllBytes(folder.IncidentFile));
            return ApiJson.Read<SavedIncidents>(json.RootElement);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException or FormatException)
        {
            LogUnreadable(logger, folder.IncidentFile, exception.Message);
            return null;
        }
    }

    /// <exception cref="IOException">The file cannot be written. Its previous contents remain.</exception>
    public void Save(SavedIncidents incidents)
    {
        if (folder.IncidentFile is not { } path)
            return;
        DurableFile.Replace(path, file => JsonSerializer.Serialize(file, incidents, ApiJson.Writing.GetTypeInfo<SavedIncidents>()));
    }

    [LoggerMessage(1, LogLevel.Warning, "The incidents in {File} cannot be read, so the timeline starts empty: {Cause}")]
    private static partial void LogUnreadable(ILogger logger, string file, string cause);
}
