namespace Walrus.Scenario.Tests.Hosting.Silos;

/// <summary>A grain with state, which tests use to check where it is persisted.</summary>
[Alias("walrus.tests.ICounterGrain")]
public interface ICounterGrain : IGrainWithStringKey
{
    [Alias("Add")]
    Task<int> AddAsync(int amount);
}
