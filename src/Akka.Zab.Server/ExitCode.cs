namespace Akka.Zab.Server;

/// <summary>The program's exit codes.</summary>
internal static class ExitCode
{
    public const int Ok = 0;

    /// <summary>The command failed; one sentence on standard error says why.</summary>
    public const int Refused = 1;

    /// <summary>The command line is invalid.</summary>
    public const int Usage = 2;

    /// <summary>
    /// EX_DATAERR: a server's data needs an operator, so it must not be restarted. Used only in a service, because
    /// other callers may rely on <see cref="Refused"/> for every failure.
    /// </summary>
    public const int DataError = 65;

    /// <summary>The program of <c>zab lock</c> exists, but cannot be run.</summary>
    public const int NotExecutable = 126;

    /// <summary>The program of <c>zab lock</c> does not exist.</summary>
    public const int NotFound = 127;
}

/// <summary>An expected failure. The message is printed for the user, without a stack trace.</summary>
internal sealed class RefusedException(string message, int code = ExitCode.Refused) : Exception(message)
{
    /// <summary>The exit code.</summary>
    public int Code => code;
}
