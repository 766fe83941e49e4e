using System.Reflection;
using Microsoft.AspNetCore.Components;
using Walrus.Dashboard.Http;
using Walrus.Dashboard.Pages;

namespace Walrus.Network.Tests.Dashboard.Http;

public sealed class PageQueryTests
{
    [Theory]
    [InlineData("before=abc", "The value of “before” in this address must be a whole number.")]
    [InlineData("BEFORE=99999999999999999999", "The value of “before” in this address must be a whole number.")]
    [InlineData("empty=", "The value of “empty” in this address must be true or false.")]
    [InlineData("before=12&empty=True&other=abc", null)]
    [InlineData("before=", null)]
    public void A_value_that_the_page_cannot_take_gets_a_sentence(string query, string? fault) =>
        Assert.Equal(fault, PageQuery.FindFault(typeof(LedgerPage), $"http://dashboard.test/ledger?{query}"));

    [Fact]
    public void Every_query_parameter_that_is_not_text_is_checked()
    {
        IEnumerable<PropertyInfo> typed = typeof(LedgerPage).Assembly.GetTypes().SelectMany(static type => type.GetProperties())
            .Where(static property => property.IsDefined(typeof(SupplyParameterFromQueryAttribute)))
            .Where(static property => property.PropertyType != typeof(string));
        Assert.All(typed, static property =>
        {
            Assert.True(property.DeclaringType!.IsDefined(typeof(RouteAttribute)), "Only the parameters of pages are checked.");
            Assert.NotNull(PageQuery.FindFault(property.DeclaringType!, $"http://dashboard.test/?{property.Name}=abc"));
        });
    }
}
