namespace Akka.Zab.Client.Coordination;

/// <summary>The lease that applications and servers share without configuring one.</summary>
internal static class DefaultLease
{
    public const string Section = "akka.zab-lease";

    /// <summary>The default parent of the leases' znodes.</summary>
    public const string Path = "/leases";

    /// <summary>The lease's default configuration.</summary>
    public static readonly string Hocon = $$"""
        {{Section}} {
          lease-class = "{{typeof(ZabLease).FullName}}, {{typeof(ZabLease).Assembly.GetName().Name}}"
          path = "{{Path}}"
        }
        """;
}
