using System.Text.Json;
using Walrus.Evm.Abi;

namespace Walrus.Evm.Contracts;

/// <summary>One of the files in <c>contracts/compiled</c>.</summary>
internal sealed class CompiledContract
{
    private readonly byte[] _runtime;
    private readonly (int Start, int Length)[] _immutables;
    private readonly string[] _errors;

    private CompiledContract(string name)
    {
        using Stream file = typeof(CompiledContract).Assembly.GetManifestResourceStream($"{name}.json")!;
        using var json = JsonDocument.Parse(file);
        Name = name;
        Bytecode = Hex.ToBytes(json.RootElement.GetProperty("bytecode").GetString());
        _runtime = Hex.ToBytes(json.RootElement.GetProperty("deployedBytecode").GetString());
        _immutables = [.. json.RootElement.GetProperty("immutables").EnumerateArray()
            .Select(static place => (place.GetProperty("start").GetInt32(), place.GetProperty("length").GetInt32()))];
        _errors = [.. json.RootElement.GetProperty("abi").EnumerateArray()
            .Where(static item => item.GetProperty("type").ValueEquals("error")).Select(SignatureOf)];
    }

    public static CompiledContract LightClient => field ??= new("WalrusLightClient");

    public static CompiledContract Escrow => field ??= new("StorageEscrow");

    public string Name { get; }

    public byte[] Bytecode { get; }

    /// <summary>The name of the error that a call reverted with.</summary>
    public static string ExplainRevert(byte[] data) => LightClient._errors.Concat(Escrow._errors)
        .FirstOrDefault(error => data.AsSpan().StartsWith(AbiValue.Call(error)))?.Split('(')[0]
        ?? (data.Length == 0 ? "it gives no reason" : $"error {Hex.Of(data.AsSpan(0, Math.Min(data.Length, AbiValue.SelectorLength)))}");

    /// <summary>Whether deployed code is this contract, apart from the values that its constructor has filled in.</summary>
    public bool Matches(byte[] code)
    {
        if (code.Length != _runtime.Length)
            return false;
        byte[] blank = [.. code];
        foreach ((int start, int length) in _immutables)
            Array.Clear(blank, start, length);
        return blank.AsSpan().SequenceEqual(_runtime);
    }

    private static string SignatureOf(JsonElement item)
    {
        IEnumerable<JsonElement> types = item.GetProperty("inputs").EnumerateArray().Select(static input => input.GetProperty("type"));
        return $"{item.GetProperty("name")}({string.Join(',', types)})";
    }
}
