using Akka.Zab.Testing;

namespace Akka.Zab.Pages.Tests.Browser;

/// <summary>
/// Runs the browser tests after the project's others, one at a time. A page needs about two seconds of CPU time, and
/// beside the tests that start many servers, it may not get them within Playwright's timeout.
/// </summary>
[CollectionDefinition(nameof(BrowserCollection), DisableParallelization = true)]
public sealed class BrowserCollection;
