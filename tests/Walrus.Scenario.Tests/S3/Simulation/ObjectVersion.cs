using System.Security.Cryptography;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.S3.Simulation;

/// <summary>The content of an object. Each upload has a unique payload, and a copied object shares the payload of its source.</summary>
internal sealed record Payload(int Seed, int Length)
{
    public string ETag { get; } = $"\"{Convert.ToHexStringLower(MD5.HashData(Bytes.Random(Seed, Length)))}\"";

    public byte[] ToBytes() => Bytes.Random(Seed, Length);
}

/// <summary>A version that a client has tried to store.</summary>
internal sealed class ObjectVersion(string bucket, string key, Payload payload)
{
    public string Bucket => bucket;

    public string Key => key;

    public Payload Payload => payload;

    /// <summary>The id under which the version was last listed.</summary>
    public string? Id { get; set; }

    /// <summary>Whether a client has requested a lock on this version. Even a failed request may have locked it.</summary>
    public bool MayBeLocked { get; set; }

    public override string ToString() => $"{bucket}/{key} ({payload.Length} bytes)";
}
