using Akka.Zab.History;

namespace Akka.Zab.Tests.History;

public sealed class RowOwnerTests
{
    [Theory, InlineData("folder-id.0123"), InlineData("production"), InlineData("")]
    public void A_refusal_names_the_setting_with_which_a_new_folder_gets_the_rows(string stored)
    {
        var owner = new RowOwner("folder-id.new", IsNewFolder: true, InJournal: true, InSnapshots: true);

        Assert.Contains($"akka.zab.row-owner = \"{stored}\"", owner.FindRefusal("zab-1", stored, stored, 5, 0));
        Assert.Null((owner with { Name = stored }).FindRefusal("zab-1", stored, stored, 5, 0));
    }
}
