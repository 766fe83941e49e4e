namespace Walrus.Scenario.Tests.Hosting.Silos;

/// <summary>A grain with state and a reminder, which tests use to check where these are persisted.</summary>
[Alias("walrus.tests.ICounterGrain")]
public interface ICounterGrain : IGrainWithStringKey
{
    [Alias("Add")]
    Task<int> AddAsync(int amount);

    [Alias("Remind")]
    Task RemindAsync(string name);

    [Alias("IsReminded")]
    Task<bool> IsRemindedAsync(string name);
}
