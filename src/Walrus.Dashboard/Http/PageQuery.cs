using System.Globalization;
using System.Reflection;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Primitives;

namespace Walrus.Dashboard.Http;

/// <summary>Checks a URL's query before a page gets it, because Blazor ends a page whose parameter it cannot convert.</summary>
internal static class PageQuery
{
    /// <summary>Returns a sentence about the first value that the page cannot take, or null.</summary>
    public static string? FindFault(Type page, string url)
    {
        Dictionary<string, StringValues> query = QueryHelpers.ParseQuery(new Uri(url).Query);
        IEnumerable<string> faults =
            from property in page.GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            let supplied = property.GetCustomAttribute<SupplyParameterFromQueryAttribute>()
            where supplied is not null
            let name = supplied.Name ?? property.Name.ToLowerInvariant()
            from value in query.GetValueOrDefault(name)
            let expected = FindExpected(property.PropertyType, value)
            where expected is not null
            select $"The value of “{name}” in this address must be {expected}.";
        return faults.FirstOrDefault();
    }

    private static string? FindExpected(Type type, string? value)
    {
        Type? optional = Nullable.GetUnderlyingType(type);
        if (optional is not null && string.IsNullOrEmpty(value))
            return null;
        return Type.GetTypeCode(optional ?? type) switch
        {
            TypeCode.String => null,
            TypeCode.Boolean => bool.TryParse(value, out _) ? null : "true or false",
            TypeCode.Int64 => long.TryParse(value, NumberStyles.Integer, CultureInfo.InvariantCulture, out _) ? null : "a whole number",
            _ => throw new NotSupportedException($"A page's query parameter is a string, a bool or a long, not {type}."),
        };
    }
}
