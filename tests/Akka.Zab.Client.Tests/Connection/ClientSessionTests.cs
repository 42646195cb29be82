namespace Akka.Zab.Client.Tests.Connection;

public class ClientSessionTests
{
    [Fact]
    public void Shared_state_belongs_to_one_session_and_one_type()
    {
        ClientSession one = new(TimeProvider.System), other = new(TimeProvider.System);

        one.Shared<List<string>>().Add("mine");

        Assert.Equal(["mine"], one.Shared<List<string>>());
        Assert.Empty(one.Shared<List<object>>());
        Assert.Empty(other.Shared<List<string>>());
    }
}
