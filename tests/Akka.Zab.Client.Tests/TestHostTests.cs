using System.Globalization;

namespace Akka.Zab.Client.Tests;

/// <summary>Guards the CI parts for other cultures and platforms, which would also pass on an ordinary host.</summary>
public sealed class TestHostTests
{
    [Fact]
    public void The_tests_run_in_the_requested_culture_and_on_the_requested_system()
    {
        var isTurkish = Environment.GetEnvironmentVariable("ZAB_TEST_CULTURE") == "tr-TR";

        Assert.Equal(isTurkish ? "ı 1,5" : "i 1.5", $"I {1.5}".ToLower(CultureInfo.CurrentCulture));
        if (Environment.GetEnvironmentVariable("ZAB_TEST_SYSTEM") is { } system)
            Assert.True(OperatingSystem.IsOSPlatform(system), $"The tests do not run on {system}.");
    }
}
