using Akka.Zab.Server.Cli.Output;

namespace Akka.Zab.Repo.Tests.Platforms;

public sealed class PowerShellWordTests
{
    [Theory]
    [InlineData("/config/port", "/config/port")]
    [InlineData("/Bob's R&D; 日本", "\"/Bob's R&D; 日本\"")]
    [InlineData("/$a`%", "\"/$([char]0x24)a$([char]0x60)$([char]0x25)\"")]
    [InlineData("/\"\u201c\u201e\u202e", "\"/$([char]0x22)$([char]0x201c)$([char]0x201e)$([char]0x202e)\"")]
    public void A_name_stays_one_literal_word(string name, string expected) =>
        Assert.Equal(expected, TerminalText.PowerShellWord(name));
}
