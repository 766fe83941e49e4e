using System.Data.Common;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>
/// Maps the names in a select list to ordinals. The readers below are static and resolve their ordinals once, so requests need no name
/// lookups. Unlike the driver's lookup, this distinguishes <c>b.id</c> from <c>o.id</c>.
/// </summary>
/// <param name="selectList">Columns, or expressions that have an alias and contain no comma.</param>
internal sealed class SqlColumns(string selectList)
{
    private readonly string[] _names =
        [.. selectList.Split(',', StringSplitOptions.TrimEntries).Select(static column => column.Split(' ')[^1])];

    /// <summary>Returns a column's ordinal, given its alias or, if it has none, its name in the select list.</summary>
    public int this[string name] => Array.IndexOf(_names, name) is >= 0 and var position
        ? position
        : throw new ArgumentException($"There is no column '{name}' in '{selectList}'.", nameof(name));
}

/// <summary>Reads <see cref="AccessKeyTable.Columns"/>.</summary>
internal sealed class AccessKeyReader(SqlColumns columns)
{
    private readonly int _name = columns["k.name"];
    private readonly int _owner = columns["k.owner"];
    private readonly int _bucket = columns["k.bucket"];
    private readonly int _readOnly = columns["k.read_only"];
    private readonly int _created = columns["k.created"];
    private readonly int _secret = columns["k.secret"];

    /// <summary>Reads an access key, or returns null if the outer join found none.</summary>
    public StoredKey? Find(DbDataReader row) => row.IsDBNull(_name) ? null : Read(row);

    public StoredKey Read(DbDataReader row)
    {
        string name = row.GetString(_name);
        bool isExtended = name.StartsWith(AccessKeyTable.ExtendedPrefix);
        string id = isExtended ? name[1..] : name;
        return new(id, row.GetString(_owner), row[_bucket] as string, row.GetFlag(_readOnly), row.GetTime(_created), (byte[])row[_secret])
        {
            IsExtended = isExtended,
        };
    }
}

/// <summary>Reads <see cref="BucketTable.Columns"/>.</summary>
internal sealed class BucketReader(SqlColumns columns)
{
    private readonly int _id = columns["b.id"];
    private readonly int _name = columns["b.name"];
    private readonly int _owner = columns["b.owner"];
    private readonly int _isPublic = columns["b.is_public"];
    private readonly int _created = columns["b.created"];
    private readonly int _settings = columns["s.document"];
    private readonly int _used = columns["s.used"];

    /// <summary>Reads a bucket, or returns null if the outer join found none.</summary>
    public Bucket? Find(DbDataReader row) => row.IsDBNull(_id) ? null : Read(row);

    public Bucket Read(DbDataReader row)
    {
        Bucket bucket = new(row.GetInt64(_id), row.GetString(_name), row.GetString(_owner), row.GetFlag(_isPublic), row.GetTime(_created));
        return row[_settings] is string document
            ? bucket with { Settings = BucketSettings.Decode(document), Used = row.GetNumber(_used) }
            : bucket;
    }
}

/// <summary>Reads <see cref="ObjectTable.SummaryColumns"/> and <c>superseded</c>.</summary>
internal sealed class SummaryReader(SqlColumns columns)
{
    private readonly int _key = columns["o.key"];
    private readonly int _modified = columns["o.modified"];
    private readonly int _size = columns["o.size"];
    private readonly int _etag = columns["o.etag"];
    private readonly int _algorithm = columns["o.algorithm"];
    private readonly int _checksum = columns["o.checksum"];
    private readonly int _attributes = columns["o.attributes"];
    private readonly int _id = columns["o.id"];
    private readonly int _version = columns["o.version_id"];
    private readonly int _superseded = columns["superseded"];

    public ObjectSummary Read(DbDataReader row)
    {
        ChecksumAlgorithm algorithm = ChecksumAlgorithm.Parse(row.GetString(_algorithm));
        return new(row.GetKey(_key), row.GetTime(_modified), row.GetInt64(_size), row.GetString(_etag), algorithm, row.GetString(_checksum))
        {
            Attributes = ObjectAttributes.Decode(row[_attributes] as string),
            Id = row.GetInt64(_id),
            Version = row[_version] as string,
            Superseded = row.IsDBNull(_superseded) ? null : row.GetTime(_superseded),
        };
    }
}

/// <summary>Reads a version with its headers and parts.</summary>
internal sealed class ObjectReader(SqlColumns columns)
{
    private readonly SummaryReader _summary = new(columns);
    private readonly int _key = columns["o.key"];
    private readonly int _headers = columns["o.headers"];
    private readonly int _parts = columns["o.parts"];
    private readonly int _upload = columns["o.upload"];

    /// <summary>Reads a version, or returns null if the outer join found none.</summary>
    public StoredObject? Find(DbDataReader row) => row.IsDBNull(_key) ? null : Read(row);

    public StoredObject Read(DbDataReader row) => new(
        _summary.Read(row), StoredHeaders.Decode(row.GetString(_headers)), new EncodedParts((byte[])row[_parts]), row[_upload] as string);
}

/// <summary>Reads <see cref="ExtentTable.Columns"/>.</summary>
internal sealed class ExtentReader(SqlColumns columns)
{
    private readonly int _id = columns["e.id"];
    private readonly int _length = columns["e.length"];
    private readonly int _sealedKey = columns["e.sealed_key"];
    private readonly int _data = columns["data"];
    private readonly int _firstColumn = columns["e.first_column"];
    private readonly int _endColumn = columns["e.end_column"];
    private readonly int _blobId = columns["l.blob_id"];
    private readonly int _objectId = columns["l.object_id"];
    private readonly int _endEpoch = columns["l.end_epoch"];

    /// <summary>Reads an extent, or returns null if the outer join found none.</summary>
    public Extent? Find(DbDataReader row) => row.IsDBNull(_id) ? null : Read(row);

    public Extent Read(DbDataReader row) =>
        new(row.GetInt64(_id), row.GetInt64(_length), row[_sealedKey] as byte[], row[_data] as byte[], FindLocation(row));

    private BlobLocation? FindLocation(DbDataReader row)
    {
        if (row[_blobId] is not byte[] blob)
            return null;
        BlobLocation whole = new(BcsFormat.FromBytes<BlobId>(blob), row.GetObjectId(_objectId), Columns: null, row.GetInt64(_endEpoch));
        return row.IsDBNull(_firstColumn) ? whole : whole.At(row.GetInt64(_firstColumn), row[_endColumn] as long?);
    }
}

/// <summary>Reads the row of <see cref="ObjectTable.LookUpAsync"/>, in which <c>m</c> is the key's delete marker.</summary>
internal sealed class LookupReader(SqlColumns columns)
{
    private readonly AccessKeyReader _accessKey = new(columns);
    private readonly BucketReader _bucket = new(columns);
    private readonly ObjectReader _object = new(columns);
    private readonly ExtentReader _extent = new(columns);
    private readonly int _markerModified = columns["m.modified"];
    private readonly int _markerVersion = columns["m.version_id"];

    public Lookup Read(DbDataReader row, string key) =>
        new(_accessKey.Find(row), _bucket.Find(row), _object.Find(row) ?? FindMarker(row, key), _extent.Find(row));

    private StoredObject? FindMarker(DbDataReader row, string key) =>
        row.IsDBNull(_markerModified) ? null : StoredObject.Marker(key, row.GetTime(_markerModified), row[_markerVersion] as string);
}

/// <summary>Reads a bucket with the current object of one key.</summary>
internal sealed class KeyStateReader(SqlColumns columns)
{
    private readonly BucketReader _bucket = new(columns);
    private readonly ObjectReader _object = new(columns);

    public KeyState Read(DbDataReader row, string key) => new(_bucket.Read(row), key, _object.Find(row));
}

/// <summary>Reads <see cref="UploadTable.Columns"/>.</summary>
internal sealed class UploadReader(SqlColumns columns)
{
    private readonly int _id = columns["id"];
    private readonly int _key = columns["key"];
    private readonly int _token = columns["token"];
    private readonly int _created = columns["created"];
    private readonly int _algorithm = columns["algorithm"];
    private readonly int _isComposite = columns["is_composite"];
    private readonly int _headers = columns["headers"];
    private readonly int _attributes = columns["attributes"];

    public MultipartUpload Read(DbDataReader row) => new(
        row.GetInt64(_id), row.GetKey(_key), row.GetKey(_token), row.GetTime(_created),
        ChecksumAlgorithm.Parse(row[_algorithm] as string), row.GetFlag(_isComposite),
        new ObjectMetadata(StoredHeaders.Decode(row.GetString(_headers)), ObjectAttributes.Decode(row[_attributes] as string)));
}

/// <summary>Reads a part of a multipart upload, including its upload time.</summary>
internal sealed class UploadedPartReader(SqlColumns columns)
{
    private readonly int _content = columns["content"];
    private readonly int _modified = columns["modified"];

    public UploadedPart Read(DbDataReader row) => new(Part.Decode((byte[])row[_content])[0], row.GetTime(_modified));
}
