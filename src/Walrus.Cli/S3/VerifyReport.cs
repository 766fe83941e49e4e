using System.Text.Json;
using Walrus.Cli.Output;
using Walrus.Client.S3;
using Walrus.Client.Text;

namespace Walrus.Cli.S3;

/// <summary>The result of <c>walrus s3 verify</c>.</summary>
internal sealed class VerifyReport : IReport
{
    private readonly List<S3FindingBody> _findings = [];
    private readonly List<string> _warnings = [];
    private long _keys;
    private long? _readBytes;

    public CommandFailedException? Failure => _findings.Count == 0 ? null : new CommandFailedException(
        $"{_findings.Count} of {_keys} keys are lost or at risk.",
        "Upload lost keys again, or delete them. For keys at risk, start the missing nodes and check `walrus s3 status`.");

    private long Lost => _findings.Count(static finding => finding.IsLost);

    public void Add(S3VerifiedBody page)
    {
        _keys += page.Keys;
        _readBytes = page.ReadBytes ?? _readBytes;
        _findings.AddRange(page.Findings);
        _warnings.AddRange(page.Warnings ?? []);
    }

    public void WriteText(TextWriter output)
    {
        if (_findings.Count > 0)
        {
            TextTable table = new("STATE", "KEY", "REASON");
            foreach (S3FindingBody finding in _findings)
            {
                string upload = finding.UploadId is { } id ? $" (upload {id})"
                    : finding.VersionId is { } version ? $" (version {version})"
                    : "";
                table.Add(finding.IsLost ? "lost" : "at risk", $"{finding.Bucket}/{finding.Key}{upload}", finding.Reason);
            }

            table.WriteTo(output);
            output.WriteLine();
        }

        _warnings.ForEach(warning => output.WriteLine($"Warning: {warning.Visible()}"));
        FieldReport totals = new FieldReport().Add("keys", _keys).Add("lost", Lost).Add("at risk", _findings.Count - Lost);
        if (_readBytes is { } read)
            totals.Add("read", HumanText.Size(read));
        totals.WriteText(output);
    }

    public void WriteJson(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteNumber("keys", _keys);
        json.WriteNumber("lost", Lost);
        json.WriteNumber("atRisk", _findings.Count - Lost);
        if (_readBytes is { } read)
            json.WriteNumber("readBytes", read);
        json.WritePropertyName("findings");
        JsonSerializer.Serialize(json, [.. _findings], S3Json.Default.S3FindingBodyArray);
        json.WriteStartArray("warnings");
        _warnings.ForEach(json.WriteStringValue);
        json.WriteEndArray();
        json.WriteEndObject();
    }
}
