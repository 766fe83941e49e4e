using System.ComponentModel;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Json;

/// <summary>Says whether reads and writes work. The status, <c>/health</c>, incidents, messages and the dashboard all show this.</summary>
internal sealed record VerdictBody(
    [Description("Whether a full blob can be stored.")] bool CanWrite,
    [Keywords("""{"enum":["all","full","some","none"]}""")]
    [Description("The blobs that can be read. full: compact or balanced ones may fail. some: any blob may fail.")]
    string Readable,
    [Description("Whether failures have left so few nodes that one more stops writes.")] bool IsAtLimit = false)
{
    public const string All = "all", Full = "full", Some = "some", None = "none";

    public string Describe() => (Readable, CanWrite) switch
    {
        (All, true) => "Reads and writes work.",
        (All, false) => "Only reads work.",
        (Full, true) => "Reads of compact or balanced blobs may fail.",
        (Full, false) => "Only reads of full blobs work.",
        (None, true) => "Reads fail, but writes work.",
        (None, false) => "Reads and writes fail.",
        (_, true) => "Reads may fail.",
        _ => "Writes fail, and reads may fail.",
    };
}

/// <summary>A node that has failed a real request, and fails a check of the same kind too.</summary>
internal sealed record DoubtBody(
    ObjectId Node,
    [OmitNull, Description("The blob for which it returns corrupt data. Absent if it refuses uploads.")] string? Blob = null);
