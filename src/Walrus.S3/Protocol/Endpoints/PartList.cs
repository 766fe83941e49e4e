using System.Xml.Linq;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>The document of CompleteMultipartUpload: the parts that make the object.</summary>
internal sealed class PartList(XElement list)
{
    private const long MinPartBytes = 5 << 20;

    /// <summary>Joins the listed parts into an object. No byte is read: its checksums follow from theirs.</summary>
    public StoredObject Assemble(S3Request request, MultipartUpload upload, IEnumerable<Part> uploaded, DateTimeOffset now)
    {
        List<Part> parts = Select(uploaded);
        long size = parts.Sum(static part => part.Size);
        if (request.HeaderNumber("x-amz-mp-object-size") is { } announced && announced != size)
            throw S3Exception.InvalidRequest($"The parts have {size} bytes, but x-amz-mp-object-size says {announced}.");
        if (request.Header("x-amz-checksum-type") is { } type
            && !type.Equals(upload.ChecksumType ?? type, StringComparison.OrdinalIgnoreCase))
            throw S3Exception.InvalidRequest($"The upload was created with the checksum type {upload.ChecksumType}, not {type}.");

        ChecksumAlgorithm? sent = request.FindChecksumHeader();
        ChecksumAlgorithm algorithm = upload.Algorithm ?? (sent is { IsCrc: true } ? sent : ChecksumAlgorithm.Default);
        if ((sent ?? algorithm) != algorithm || !parts.All(part => part.Checksums.ContainsKey(algorithm)))
            throw S3Exception.InvalidRequest($"The upload was not created with the checksum algorithm {sent?.Name}.");

        byte[] checksum = upload.IsComposite
            ? HashOfHashes(algorithm)
            : algorithm.Combine(parts.Select(part => (part.Checksums[algorithm], part.Size)));
        sent?.Require(sent.Decode(request.Header(sent.Header)!.Split('-')[0], sent.Header, "InvalidRequest"), checksum);

        string etag = $"\"{Convert.ToHexStringLower(HashOfHashes(ChecksumAlgorithm.Md5))}-{parts.Count}\"";
        string text = Convert.ToBase64String(checksum) + (upload.IsComposite ? $"-{parts.Count}" : "");
        ObjectSummary summary = new(upload.Key, now, size, etag, algorithm, text) { Attributes = upload.Metadata.Attributes };
        return new StoredObject(summary, upload.Metadata.Headers, parts, upload.Token);

        byte[] HashOfHashes(ChecksumAlgorithm hash) => hash.Hash(parts.Select(part => part.Checksums[hash]));
    }

    /// <summary>Those of the uploaded parts that the list names.</summary>
    public List<Part> Select(IEnumerable<Part> uploaded)
    {
        var byNumber = uploaded.ToDictionary(static part => (long)part.Number);
        List<Part> parts = [];
        foreach (XElement entry in list.Children("Part"))
        {
            long? listed = S3Request.ParseNumber("PartNumber", entry.Text("PartNumber"), 1, Part.MaxNumber);
            if (listed is not { } number || entry.Text("ETag") is not { } etag)
                throw S3Exception.MalformedXml("Every Part needs a PartNumber and an ETag.");
            if (parts is [.., Part last] && number <= last.Number)
                throw new S3Exception(400, "InvalidPartOrder", $"Part {number} follows part {last.Number}. List them in ascending order.");
            if (!byNumber.TryGetValue(number, out Part? part) || etag.Trim().Trim('"') != part.ETag.Trim('"') || !HasChecksums(part, entry))
                throw new S3Exception(400, "InvalidPart", $"Part {number} was not uploaded, or has another ETag or checksum.");
            parts.Add(part);
        }

        if (parts.SkipLast(1).FirstOrDefault(static part => part.Size < MinPartBytes) is { } small)
        {
            throw new S3Exception(
                400, "EntityTooSmall", $"Part {small.Number} has {small.Size} bytes. Only the last part may have less than 5 MiB.");
        }

        return parts.Count > 0 ? parts : throw S3Exception.MalformedXml("The list of parts is empty.");
    }

    private static bool HasChecksums(Part part, XElement entry) => ChecksumAlgorithm.All.All(algorithm =>
        entry.Text(algorithm.Element) is not { Length: > 0 } sent
        || sent == Convert.ToBase64String(part.Checksums.GetValueOrDefault(algorithm, [])));
}
