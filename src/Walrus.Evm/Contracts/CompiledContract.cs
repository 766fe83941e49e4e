using System.Text.Json;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;

namespace Walrus.Evm.Contracts;

/// <summary>A compiled contract from <c>contracts/compiled</c>. The subfolders contain the contracts of earlier releases.</summary>
internal sealed class CompiledContract
{
    private readonly byte[] _runtime;
    private readonly (int Start, int Length)[] _immutables;
    private readonly string[] _errors;
    private readonly string[] _functions;

    private CompiledContract(string name, string resource)
    {
        using Stream file = typeof(CompiledContract).Assembly.GetManifestResourceStream(resource)!;
        using var json = JsonDocument.Parse(file);
        Name = name;
        Bytecode = Hex.ToBytes(json.RootElement.GetProperty("bytecode").GetString());
        _runtime = Hex.ToBytes(json.RootElement.GetProperty("deployedBytecode").GetString());
        _immutables = [.. json.RootElement.GetProperty("immutables").EnumerateArray()
            .Select(static place => (place.GetProperty("start").GetInt32(), place.GetProperty("length").GetInt32()))];
        _errors = [.. json.RootElement.GetProperty("abi").EnumerateArray()
            .Where(static item => item.GetProperty("type").ValueEquals("error")).Select(SignatureOf)];
        _functions = [.. json.RootElement.GetProperty("abi").EnumerateArray()
            .Where(static item => item.GetProperty("type").ValueEquals("function")).Select(static item => $"{item.GetProperty("name")}")];
    }

    public static CompiledContract LightClient => field ??= new("WalrusLightClient", "WalrusLightClient.json");

    public static CompiledContract Escrow => field ??= new("StorageEscrow", "StorageEscrow.json");

    public string Name { get; }

    public byte[] Bytecode { get; }

    /// <summary>The versions of this contract from all releases, including the current one.</summary>
    public CompiledContract[] Releases => field ??=
    [
        .. typeof(CompiledContract).Assembly.GetManifestResourceNames()
            .Where(resource => resource.EndsWith($"{Name}.json", StringComparison.Ordinal))
            .Select(resource => new CompiledContract(Name, resource)),
    ];

    /// <summary>Returns the name of the error that a call reverted with.</summary>
    public static string ExplainRevert(byte[] data) => LightClient._errors.Concat(Escrow._errors)
        .FirstOrDefault(error => data.AsSpan().StartsWith(AbiValue.Call(error)))?.Split('(')[0]
        ?? (data.Length == 0 ? "it gives no reason" : $"error {Hex.Of(data.AsSpan(0, Math.Min(data.Length, AbiValue.SelectorLength)))}");

    public bool HasFunction(string name) => _functions.Contains(name);

    /// <summary>Determines which release of this contract is deployed at an address.</summary>
    /// <exception cref="ChainException">The address has no contract, or has a different contract.</exception>
    public async Task<CompiledContract> IdentifyAsync(Chain chain, EvmAddress address, CancellationToken cancellationToken)
    {
        byte[] code = await chain.GetCodeAsync(address, cancellationToken);
        if (code.Length == 0)
            throw new ChainException($"The chain at {chain.Name} has no contract at {address}.");
        return Array.Find(Releases, release => release.Matches(code))
            ?? throw new ChainException($"The contract at {address} is not the {Name} of this release or an earlier one.");
    }

    /// <summary>Returns whether deployed code matches this contract, ignoring the immutable values that the constructor set.</summary>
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
