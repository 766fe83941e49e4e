namespace Walrus.Core.Encoding;

/// <summary>How thoroughly a decoded blob is checked against its metadata.</summary>
internal enum ConsistencyCheck
{
    /// <summary>Performs no check. The caller either checks the blob itself or trusts the blob's writer.</summary>
    Skip,

    /// <summary>
    /// Recomputes each systematic primary sliver that was not a verified input, so all correct readers get the same bytes.
    /// </summary>
    Default,

    /// <summary>The blob is encoded again and must have the same blob id.</summary>
    Strict,
}
