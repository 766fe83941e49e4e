namespace Walrus.Storage.Journals;

/// <summary>One record of the ledger journal.</summary>
/// <param name="Position">The position in the journal. Positions start at 0 and have no gaps.</param>
/// <param name="Bytes">The record's contents, verified against their checksum. The caller owns the memory.</param>
internal readonly record struct JournalRecord(long Position, ReadOnlyMemory<byte> Bytes);
