using Microsoft.Extensions.Options;

namespace Akka.Zab.Extensions.Tests;

/// <summary>The tests of hosted recipes, which share a server with <c>acl.deny-open</c>.</summary>
[CollectionDefinition(Name)]
public sealed class DenyOpenCollection : ICollectionFixture<DenyOpenServer>
{
    public const string Name = "deny-open";
}

internal static class DenyOpenOptions
{
    public static OptionsBuilder<ZabOptions> WithDefaultAcl(this OptionsBuilder<ZabOptions> client) =>
        client.Configure(static options => options.DefaultAcl = DenyOpenServer.AclSetting);
}
