namespace Walrus.Storage.Events;

/// <summary>The start of an event log. The log contains every event from this point on.</summary>
/// <param name="Position">The position of the first event.</param>
/// <param name="Height">The lowest block for which the log has all events.</param>
internal readonly record struct EventLogStart(ulong Position, ulong Height);
