namespace Walrus.Storage.Postgres.Journals;

/// <summary>
/// Passes a few bytes from the journal's writer to its readers, in the notification of an append. They are not stored and may get lost, and
/// anyone with the database's password can send them.
/// </summary>
internal interface IAppendRemarks
{
    /// <summary>The maximum length of a remark.</summary>
    const int MaxLength = 1024;

    /// <summary>Returns the remark for the next append, which may be empty.</summary>
    byte[] Take();

    /// <summary>Receives a remark before the records of its append.</summary>
    void Hear(ReadOnlySpan<byte> remark);
}
