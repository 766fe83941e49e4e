using System.Xml.Linq;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;
using static Walrus.S3.Protocol.Requests.XmlShape;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>The body of CompleteMultipartUpload, which lists the parts of the object.</summary>
internal sealed class PartList
{
    private const long MinPartBytes = 5 << 20;

    // Some clients send the entries of ListParts back, which have a size and a time.
    private static readonly XmlShape Shape = One("CompleteMultipartUpload", Many(
        "Part", ["PartNumber", "ETag", "Size", "LastModified", .. ChecksumAlgorithm.All.Select(static known => One(known.Element))]));

    private readonly List<Entry> _entries = [];

    private sealed record Entry(int Number, string ETag, (ChecksumAlgorithm Algorithm, string? Value)[] Checksums);

    public PartList(byte[] document)
    {
        foreach (Entry entry in Parse(document, Shape).Children("Part").Select(ReadEntry))
        {
            if (_entries is [.., Entry last] && entry.Number <= last.Number)
            {
                throw new S3Exception(
                    400, "InvalidPartOrder", $"Part {entry.Number} follows part {last.Number}. List them in ascending order.");
            }

            _entries.Add(entry);
        }
    }

    /// <summary>Joins the listed parts into an object. Its checksums are derived from those of the parts, so no content is read.</summary>
    public StoredObject Assemble(S3Request request, MultipartUpload upload, IEnumerable<Part> uploaded, DateTimeOffset now)
    {
        ObjectAttributes attributes = upload.Metadata.Attributes;
        List<Part> parts = Select(uploaded, attributes);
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
            ? algorithm.Hash(parts.Select(part => part.Checksums[algorithm]))
            : algorithm.Combine(parts.Select(part => (part.Checksums[algorithm], part.Size)));
        sent?.Require(sent.Decode(request.Header(sent.Header)!.Split('-')[0], sent.Header, "InvalidRequest"), checksum);

        byte[] digest = ChecksumAlgorithm.Md5.Hash(parts.Select(part => part.DigestIn(attributes)));
        string etag = $"\"{Convert.ToHexStringLower(digest)}-{parts.Count}\"";
        string text = Convert.ToBase64String(checksum) + (upload.IsComposite ? $"-{parts.Count}" : "");
        ObjectSummary summary = new(upload.Key, now, size, etag, algorithm, text) { Attributes = attributes };
        return new StoredObject(summary, upload.Metadata.Headers, parts, upload.Token);
    }

    /// <summary>Returns the uploaded parts that the list refers to.</summary>
    public List<Part> Select(IEnumerable<Part> uploaded, ObjectAttributes owner)
    {
        var byNumber = uploaded.ToDictionary(static part => part.Number);
        List<Part> parts = _entries.ConvertAll(entry => byNumber.GetValueOrDefault(entry.Number) is { } part && Names(entry, part, owner)
            ? part
            : throw new S3Exception(400, "InvalidPart", $"Part {entry.Number} was not uploaded, or has another ETag or checksum."));

        if (parts.SkipLast(1).FirstOrDefault(static part => part.Size < MinPartBytes) is { } small)
        {
            throw new S3Exception(
                400, "EntityTooSmall", $"Part {small.Number} has {small.Size} bytes. Only the last part may have less than 5 MiB.");
        }

        return parts.Count > 0 ? parts : throw S3Exception.MalformedXml("The list of parts is empty.");
    }

    private static Entry ReadEntry(XElement xml)
    {
        long? listed = S3Request.ParseNumber("PartNumber", xml.Text("PartNumber"), 1, Part.MaxNumber);
        if (listed is not { } number || xml.Text("ETag") is not { } etag)
            throw S3Exception.MalformedXml("Every Part needs a PartNumber and an ETag.");
        IEnumerable<(ChecksumAlgorithm, string? Value)> checksums = ChecksumAlgorithm.All.Select(known => (known, xml.Text(known.Element)));
        return new Entry((int)number, $"\"{etag.Trim().Trim('"')}\"", [.. checksums.Where(static sum => sum.Value is { Length: > 0 })]);
    }

    /// <summary>
    /// Whether an entry matches a part. The plain MD5 is accepted too, because uploads from release 1.0 used it as the ETag of every part.
    /// </summary>
    private static bool Names(Entry entry, Part part, ObjectAttributes owner) =>
        (entry.ETag == part.ETagIn(owner) || entry.ETag == part.ETagIn(ObjectAttributes.None))
        && entry.Checksums.All(sent => sent.Value == Convert.ToBase64String(part.Checksums.GetValueOrDefault(sent.Algorithm, [])));
}
