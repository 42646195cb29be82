using Xunit;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Akka.Zab.Testing;

/// <summary>A test that exists only if an environment variable is set. Without it, the test does not count as skipped.</summary>
[XunitTestCaseDiscoverer("Akka.Zab.Testing.OptInFactDiscoverer", "Akka.Zab.Testing")]
[AttributeUsage(AttributeTargets.Method)]
public sealed class OptInFactAttribute(string variable) : FactAttribute
{
    public string Variable { get; } = variable;
}

internal sealed class OptInFactDiscoverer(IMessageSink diagnostics) : FactDiscoverer(diagnostics)
{
    public override IEnumerable<IXunitTestCase> Discover(
        ITestFrameworkDiscoveryOptions discoveryOptions, ITestMethod testMethod, IAttributeInfo factAttribute) =>
        Environment.GetEnvironmentVariable(factAttribute.GetNamedArgument<string>(nameof(OptInFactAttribute.Variable))) is { Length: > 0 }
            ? base.Discover(discoveryOptions, testMethod, factAttribute)
            : [];
}
