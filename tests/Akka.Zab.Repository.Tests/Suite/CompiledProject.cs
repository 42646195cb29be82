using System.Text.RegularExpressions;
using Mono.Cecil;

namespace Akka.Zab.Repo.Tests.Suite;

/// <summary>
/// Finds which types of a project use which. It reads the compiled code, because using directives miss the types of an
/// enclosing namespace, and many folders share a namespace.
/// </summary>
internal static partial class CompiledProject
{
    /// <summary>Lists the uses between the top-level types of a project in <c>src</c>.</summary>
    public static List<Use> Uses(string project)
    {
        var parts = PartsOfTypes(project);
        var assembly = project == "Akka.Zab.Server" ? "zab" : project;
        using var module = ModuleDefinition.ReadModule(Path.Combine(AppContext.BaseDirectory, $"{assembly}.dll"));
        var uses =
            from type in module.GetTypes()
            let user = Outermost(type)
            where parts.ContainsKey(NameOf(user))
            from used in UsedBy(type).SelectMany(WithArguments).Select(Outermost)
            where parts.ContainsKey(NameOf(used))
            select new Use(parts[NameOf(user)], parts[NameOf(used)], $"{user.Name} uses {used.Name}");
        return [.. uses.Distinct()];
    }

    private static Dictionary<string, string> PartsOfTypes(string project)
    {
        var (root, parts) = (Path.Combine(Repository.Folder, "src", project), new Dictionary<string, string>());
        foreach (var file in Directory.EnumerateFiles(root, "*.cs", SearchOption.AllDirectories))
        {
            var part = Path.GetRelativePath(root, file).Split(Path.DirectorySeparatorChar)[0];
            if (part is "bin" or "obj") continue;
            var text = File.ReadAllText(file);
            foreach (Match type in TopLevelType().Matches(text))
                parts[$"{Namespace().Match(text).Groups[1]}.{type.Groups[1]}"] = part;
        }
        return parts;
    }

    private static IEnumerable<TypeReference> UsedBy(TypeDefinition type) => new[] { type.BaseType }
        .Concat(type.Interfaces.Select(implemented => implemented.InterfaceType))
        .Concat(type.Fields.Select(field => field.FieldType))
        .Concat(type.Methods.SelectMany(m => m.Parameters.Select(one => one.ParameterType).Append(m.ReturnType)))
        .Concat(type.Methods.Where(m => m.HasBody).SelectMany(m => m.Body.Instructions).SelectMany(i => i.Operand switch
        {
            GenericInstanceMethod call => [call.DeclaringType, .. call.GenericArguments],
            TypeReference used => [used],
            MemberReference member => [member.DeclaringType],
            _ => Array.Empty<TypeReference>(),
        }))
        .OfType<TypeReference>();

    private static IEnumerable<TypeReference> WithArguments(TypeReference type) => type switch
    {
        GenericInstanceType generic => generic.GenericArguments.SelectMany(WithArguments).Append(generic.ElementType),
        TypeSpecification specification => WithArguments(specification.ElementType),
        _ => [type],
    };

    private static TypeReference Outermost(TypeReference type) =>
        type.DeclaringType is { } outer ? Outermost(outer) : type;

    private static string NameOf(TypeReference type) => type.FullName.Split('`')[0];

    [GeneratedRegex(@"^namespace ([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Namespace();

    [GeneratedRegex(@"(?m)^(?:public|internal) [a-z ]*\b(?:class|struct|record|enum|interface) (\w+)")]
    private static partial Regex TopLevelType();

    /// <summary>One type uses another. A part is a folder of the project, or a file in its root.</summary>
    public sealed record Use(string UserPart, string UsedPart, string Text);
}
