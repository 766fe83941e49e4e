namespace Walrus.Scenario.Tests.Hosting.Silos;

public sealed class CounterGrain([PersistentState("counter")] IPersistentState<CounterState> state) : Grain, ICounterGrain
{
    public async Task<int> AddAsync(int amount)
    {
        state.State.Sum += amount;
        await state.WriteStateAsync();
        return state.State.Sum;
    }
}

[GenerateSerializer, Alias("walrus.tests.CounterState")]
public sealed class CounterState
{
    [Id(0)]
    public int Sum { get; set; }
}
