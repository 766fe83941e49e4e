namespace Walrus.Storage.Events;

/// <summary>The point from which an event log is complete.</summary>
/// <param name="Position">The position of the first event.</param>
/// <param name="Height">The lowest block for which the log has all events.</param>
public readonly record struct EventLogStart(ulong Position, ulong Height);
