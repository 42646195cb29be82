using System.Runtime.CompilerServices;

namespace Akka.Zab.Client.Recipes;

internal static class Paths
{
    public static string Child(string parent, string name) => parent.Length == 1 ? parent + name : $"{parent}/{name}";

    /// <summary>An absolute path that a recipe may have for its own.</summary>
    /// <exception cref="ArgumentException">It is none.</exception>
    public static string Check(string path)
    {
        ArgumentNullException.ThrowIfNull(path);
        var fault = PathSyntax.Describe(path);
        if (fault is null && path.Length > 1) return path;
        throw new ArgumentException($"\"{path}\" is not the absolute path of a znode below the root. {fault}".TrimEnd(), nameof(path));
    }

    /// <summary>A name that is one component of a path.</summary>
    /// <exception cref="ArgumentException">It is none.</exception>
    public static string CheckName(string name, [CallerArgumentExpression(nameof(name))] string? parameter = null)
    {
        ArgumentNullException.ThrowIfNull(name, parameter);
        var isComponent = name.Length > 0 && !name.Contains('/', StringComparison.Ordinal);
        var fault = isComponent ? PathSyntax.Describe("/" + name) : null;
        if (isComponent && fault is null) return name;
        throw new ArgumentException($"\"{name}\" is not one component of a path. {fault}".TrimEnd(), parameter);
    }
}
