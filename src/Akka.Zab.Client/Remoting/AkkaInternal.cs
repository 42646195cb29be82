using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// A part of Akka.NET that is not public API and that we find by name. The compiler cannot tell when another version of Akka.NET
/// renames it, so the code that relies on it checks for it when it starts.
/// </summary>
/// <param name="name">What is looked for, as the log names it.</param>
/// <param name="consequence">A sentence that says what happens without it.</param>
/// <param name="isPresent">Looks for it. An exception counts as not found.</param>
internal sealed class AkkaInternal(string name, string consequence, Func<bool> isPresent)
{
    /// <summary>Describes the wire manifests that one of Akka.NET's serializers declares as constants.</summary>
    public static AkkaInternal Manifests(
        [DynamicallyAccessedMembers(
            DynamicallyAccessedMemberTypes.PublicFields
            | DynamicallyAccessedMemberTypes.NonPublicFields)] Type serializer,
        IEnumerable<string> manifests, string consequence)
    {
        var declared = serializer.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(static field => field.IsLiteral).Select(static field => field.GetRawConstantValue()).OfType<string>();
        string[] missing = [.. manifests.Except(declared)];
        return new AkkaInternal(
            $"the manifests of {serializer.Name}" + string.Concat(missing.Select(static manifest => $" \"{manifest}\"")), consequence,
            () => missing.Length == 0);
    }

    /// <summary>Reads the default settings that an Akka.NET assembly embeds. If they are missing, warns and returns none.</summary>
    public static Config Defaults(Assembly assembly, string resource, Action<string> warn) =>
        new AkkaInternal($"the resource {resource}", "The settings that it defines cannot be checked.", () =>
            assembly.GetManifestResourceInfo(resource) is not null)
            .Check(warn) ? ConfigurationFactory.FromResource(resource, assembly) : ConfigurationFactory.Empty;

    /// <summary>Returns true if it is present; otherwise logs a warning.</summary>
    public bool Check(ILoggingAdapter log)
    {
        if (!Check(warning => log.Warning("{0}", warning))) return false;
        log.Debug("Found {0} in Akka.NET.", name);
        return true;
    }

    /// <summary>Returns true if it is present; otherwise passes a warning to <paramref name="warn"/>.</summary>
    public bool Check(Action<string> warn)
    {
        if (IsPresent()) return true;
        warn($"Akka.Zab relies on {name}, which it cannot find in Akka.NET {typeof(ActorSystem).Assembly.GetName().Version?.ToString(3)}. "
            + $"{consequence} Upgrade Akka.Zab, or use the version of Akka.NET that it was built with.");
        return false;
    }

    private bool IsPresent()
    {
        try
        {
            return isPresent();
        }
        // A changed internal can fail in any way, and must not prevent the start.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return false;
        }
    }
}
