namespace Akka.Zab.Testing;

/// <summary>The manual's loop around <c>zab status --can-stop</c>, which in a test must not hide a failure.</summary>
internal static class CanStopLoop
{
    /// <summary>Returns Bash code that repeats a command after a refusal or a timeout, and otherwise exits.</summary>
    public static string Around(string command) => $$"""
        until answer=$({{command}} 2>&1); do
          code=$?
          echo "$answer"
          [[ $code == 1 && $answer =~ "Do not stop server "|"no answer within " ]] || exit $code
        done
        """;
}
