namespace Walrus.Core.Encoding;

/// <summary>Processes numbered work units that are independent of each other.</summary>
internal interface IUnitWorker
{
    /// <summary>Processes one work unit.</summary>
    void Process(int unit);
}
