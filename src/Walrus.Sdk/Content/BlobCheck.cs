using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Sdk;

/// <summary>
/// Checks the bytes that a gateway sent against their blob id. A gateway gains nothing by lying about the shards or the encoding, because
/// other bytes have another id with any of them.
/// </summary>
internal static class BlobCheck
{
    private static readonly EncodingType[] Encodings = [EncodingType.RS2, EncodingType.Compact, EncodingType.Balanced];

    /// <summary>Returns the encoding in which the content has this id. <paramref name="likely"/> is tried first.</summary>
    /// <exception cref="WalrusException">There is none.</exception>
    public static EncodingType Require(
        BlobId id, IBlobSource content, RedStuffParameters parameters, EncodingType likely, CancellationToken cancellationToken)
    {
        EncodingOptions options = new() { MaxDegreeOfParallelism = Environment.ProcessorCount, CancellationToken = cancellationToken };
        foreach (EncodingType type in content.Length <= parameters.MaxBlobSize ? Encodings.Prepend(likely).Distinct() : [])
        {
            if (new BlobEncoder(parameters) { EncodingType = type }.ComputeMetadata(content, options).BlobId == id)
                return type;
        }

        throw new WalrusException(WalrusError.VerificationFailed, $"The gateway sent bytes that do not match blob {id}.");
    }
}
