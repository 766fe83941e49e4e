namespace Walrus.Ledger.State;

/// <summary>A part of the state that overlays the corresponding part of the parent layer.</summary>
internal interface ILayer
{
    /// <summary>Applies the changes to the parent layer and resets this layer.</summary>
    void Commit();

    /// <summary>Discards the changes. It must not be called on the bottom layer.</summary>
    void Clear();
}
