using Walrus.Core.Buffers;

namespace Walrus.Core.Tests.Buffers;

public sealed class LruCacheTests
{
    private readonly LruCache<int, string> _cache = new(capacity: 10);

    [Fact]
    public void Least_recently_used_values_are_evicted_first()
    {
        _cache.GetOrAdd(1, "one", weight: 3);
        _cache.GetOrAdd(2, "two", weight: 3);
        _cache.GetOrAdd(3, "three", weight: 4);
        Assert.Equal("one", _cache.Find(1));
        _cache.GetOrAdd(4, "four", weight: 5);
        Assert.Equal(["one", null, null, "four"], Enumerable.Range(1, 4).Select(_cache.Find));
        Assert.Equal(8, _cache.Weight);
    }

    [Fact]
    public void A_value_larger_than_the_capacity_is_not_cached_and_evicts_nothing()
    {
        _cache.GetOrAdd(1, "one");
        Assert.Equal("two", _cache.GetOrAdd(2, "two", weight: 11));
        Assert.Equal(["one", null], Enumerable.Range(1, 2).Select(_cache.Find));
    }

    [Fact]
    public void GetOrAdd_returns_the_existing_value_until_it_is_removed()
    {
        string first = _cache.GetOrAdd(1, "first");
        _cache.Remove(1, "second");
        Assert.Same(first, _cache.GetOrAdd(1, "second"));
        _cache.Remove(1, first);
        Assert.Null(_cache.Find(1));
        Assert.Equal(0, _cache.Weight);
    }
}
