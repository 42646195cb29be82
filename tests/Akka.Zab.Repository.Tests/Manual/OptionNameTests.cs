using System.CommandLine;

namespace Akka.Zab.Repo.Tests.Manual;

/// <summary>An option has one name on all commands.</summary>
public class OptionNameTests
{
    [Fact]
    public void A_spelling_has_the_same_name_and_aliases_on_every_command()
    {
        var meanings =
            from option in OptionsOf(ZabCommand.Create())
            let spellings = option.Aliases.Order().Prepend(option.Name)
            from spelling in spellings
            group string.Join(' ', spellings) by spelling;

        Assert.All(meanings, meaning => Assert.Single(meaning.Distinct()));
    }

    private static IEnumerable<Option> OptionsOf(System.CommandLine.Command command) =>
        command.Options.Concat(command.Subcommands.SelectMany(OptionsOf));
}
