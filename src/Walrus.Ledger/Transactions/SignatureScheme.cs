namespace Walrus.Ledger.Transactions;

/// <summary>The signature scheme of a transaction. Its value is also the flag byte that is used to derive an address.</summary>
public enum SignatureScheme : byte
{
    /// <summary>Ed25519, the only scheme so far.</summary>
    Ed25519 = 0,
}
