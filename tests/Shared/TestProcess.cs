using System.Runtime.CompilerServices;

namespace Akka.Zab.Testing;

/// <summary>Prepares every test process, and so the programs that it starts.</summary>
internal static class TestProcess
{
    // The temporary folder is in memory on some machines and in CI, and no test's result may depend on that.
    [ModuleInitializer]
    internal static void AcceptDataInMemory() => Environment.SetEnvironmentVariable("ZAB_DATA_IN_MEMORY", "on");
}
