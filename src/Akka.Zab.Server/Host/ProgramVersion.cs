using System.Reflection;
using Akka.Actor;

namespace Akka.Zab.Server.Host;

/// <summary>Which versions run in this process.</summary>
internal static class ProgramVersion
{
    /// <summary>The program's, with the commit from which it was built, such as <c>0.1.0+d436d59</c>.</summary>
    public static string Build { get; } = Of(typeof(ProgramVersion).Assembly);

    /// <summary>The program's, such as <c>0.1.0</c>.</summary>
    public static string Own { get; } = Build.Split('+')[0];

    /// <summary>The one of Akka.NET, such as <c>Akka.NET 1.5.75</c>.</summary>
    public static string Engine { get; } = $"Akka.NET {Of(typeof(ActorSystem).Assembly).Split('+')[0]}";

    static string Of(Assembly assembly)
        => assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;
}
