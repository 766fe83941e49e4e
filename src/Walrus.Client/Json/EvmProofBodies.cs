using System.ComponentModel;

namespace Walrus.Client.Json;

/// <summary>A proof for a smart contract that some blobs are stored (contracts 6).</summary>
internal sealed record EvmProofBody(
    string Proof, string Root, [Description("The safe date, in Unix seconds.")] ulong Until, uint EndEpoch,
    [Description("How many blobs the root covers.")] int Blobs, [Description("Leads from one blob to the root."), OmitNull] string[]? Path);

/// <summary>A proof of a blob's size or content for a smart contract.</summary>
internal sealed record EvmReadProofBody(string Proof);
