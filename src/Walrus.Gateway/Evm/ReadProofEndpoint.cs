using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Json;
using Walrus.Client.Reading;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Http;
using Walrus.Gateway.Payments;
using Walrus.Ledger.Evm;

namespace Walrus.Gateway.Evm;

/// <summary><c>GET /v1/evm/bytes/{blobId}</c>: a proof of a blob's size, or of some of its bytes (contracts 4).</summary>
internal sealed class ReadProofEndpoint(Aggregator aggregator, ReadPayments payments, ReadGuard guard)
{
    public void Map(IEndpointRouteBuilder routes) => routes.MapGet("/v1/evm/bytes/{blob_id}", guard.Around(ProveAsync));

    /// <summary>Returns the indexes of the source symbols that contain a range.</summary>
    private static IEnumerable<int> SymbolsOf(VerifiedBlobMetadata blob, ulong offset, uint length)
    {
        if ((UInt128)offset + length > blob.Metadata.UnencodedLength)
            throw RefusalException.Malformed($"the range ends after the blob, which has {blob.UnencodedLength} bytes");
        int first = (int)((long)offset / blob.SymbolSize);
        int count = length == 0 ? 0 : (int)(((long)offset + length - 1) / blob.SymbolSize) - first + 1;
        return length <= ReadProof.MaxLength && count <= ReadProof.MaxSymbols
            ? Enumerable.Range(first, count)
            : throw RefusalException.Malformed(
                $"a proof holds at most {ReadProof.MaxLength} bytes in {ReadProof.MaxSymbols} symbols; "
                + $"this blob's symbols have {blob.SymbolSize} bytes");
    }

    private async Task ProveAsync(HttpContext http, IDisposable pass)
    {
        QueryReader query = new(http.Request.Query);
        (ulong offset, uint length) = (query.LongNumber("offset") ?? 0, query.Number("length") ?? 0);
        VerifiedBlobMetadata blob = await aggregator.FindAsync(http.BlobId("blob_id"), http.RequestAborted);
        if (blob.Metadata.EncodingType is not EncodingType.RS2 and var type)
            throw RefusalException.Malformed($"the blob {blob.BlobId} is {type.ToName()}, and contracts support only RS2");
        int[] symbols = [.. SymbolsOf(blob, offset, length)];
        long price = (long)symbols.Length * blob.SymbolSize;
        using PaidRead paid = await payments.AdmitAsync(http.Request, price, http.RequestAborted);

        List<byte> proof = [.. ReadProof.OfSize(blob)];
        int perRow = blob.Parameters.SymbolsPerSliver(Axis.Primary);
        foreach (IGrouping<int, int> row in symbols.GroupBy(symbol => symbol / perRow, symbol => symbol % perRow))
        {
            byte[] bytes = await ReadRowAsync(blob, row.Key, http.RequestAborted);
            proof.AddRange(ReadProof.OfRow(blob, row.Key, bytes, row)
                ?? throw Refusals.BlobNotFound($"the blob {blob.BlobId} is not encoded correctly"));
        }

        paid.Count(() => price, new ServedTally());
        pass.Dispose();
        await http.RecordAsync(new EvmReadProofBody(EvmFormat.ToHex([.. proof])));
    }

    private async Task<byte[]> ReadRowAsync(VerifiedBlobMetadata blob, int row, CancellationToken cancellationToken)
    {
        long rowBytes = blob.SliverLength(Axis.Primary);
        ByteRange range = new(row * rowBytes, Math.Min(rowBytes, blob.UnencodedLength - row * rowBytes));
        byte[] bytes = new byte[range.Length];
        await using BlobRead read = await aggregator.OpenAsync(blob, range, ConsistencyCheck.Default, cancellationToken);
        using MemoryStream destination = new(bytes);
        await read.CopyToAsync(destination, cancellationToken);
        return bytes;
    }
}
