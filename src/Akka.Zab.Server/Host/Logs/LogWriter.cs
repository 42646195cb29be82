using System.Text;

namespace Akka.Zab.Server.Host.Logs;

/// <summary>
/// Where a program that serves writes its log: a file, or what its output was directed to. Where that cannot be written,
/// because the disk is full for instance, the program goes on, and the log says later what is missing.
/// </summary>
internal sealed class LogWriter(Stream stream) : TextWriter
{
    static readonly UTF8Encoding _utf8 = new(encoderShouldEmitUTF8Identifier: false);

    int _missing;
    string _reason = "";

    public override Encoding Encoding => _utf8;

    public override void Write(char value) => Append($"{value}");

    public override void Write(char[] buffer, int index, int count) => Append(new string(buffer, index, count));

    public override void Write(string? value) => Append(value ?? "");

    public override void WriteLine(string? value) => Append(value + NewLine);

    protected override void Dispose(bool disposing)
    {
        if (disposing) stream.Dispose();
        base.Dispose(disposing);
    }

    void Append(string text)
    {
        try
        {
            // What came last may have been cut off in the middle.
            if (_missing > 0)
                stream.Write(_utf8.GetBytes($"{NewLine}{_missing} log entries are missing here, because they could not be written: {_reason}{NewLine}"));
            _missing = 0;
            stream.Write(_utf8.GetBytes(text));
        }
        catch (IOException e)
        {
            _missing++;
            _reason = e.Message;
        }
    }
}
