namespace Walrus.Scenario.Tests.Server.Mistakes;

/// <summary>
/// The location of a server's ledger, with the operations that an operator might perform on it while the server is stopped.
/// </summary>
internal abstract class LedgerPlace
{
    /// <summary>The options that make the server keep its ledger here.</summary>
    public virtual string[] Options => [];

    /// <summary>The connection strings that the options require.</summary>
    public virtual IReadOnlyDictionary<string, string> Environment { get; } = new Dictionary<string, string>();

    /// <summary>Makes a backup.</summary>
    public abstract Task SaveAsync(string name);

    /// <summary>Replaces the ledger with a backup.</summary>
    public abstract Task RestoreAsync(string name);

    /// <summary>Removes the ledger, as if it had never existed.</summary>
    public abstract Task RemoveAsync();

    /// <summary>Removes all records, but keeps the empty ledger.</summary>
    public abstract Task EmptyAsync();
}
