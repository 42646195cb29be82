namespace Akka.Zab.Client.Tests.Connection;

/// <summary>What the session keeps of a request does not change with the caller's arrays.</summary>
public sealed class KeptRequestTests
{
    private readonly FakeServers _servers = new();

    [Fact]
    public void A_login_outlasts_a_cleared_password()
    {
        byte[] password = [1, 2];
        var first = _servers.Accept();
        _servers.Call(new AddAuth("digest", password));
        _servers.Serve(first, 0);

        Array.Clear(password);
        _servers.Disconnect();

        Assert.Equal([1, 2], Assert.IsType<AddAuth>(_servers.Accept().Sent[0].Operation).Credentials);
    }

    [Fact]
    public void A_cancelled_write_that_is_not_yet_encoded_keeps_its_data()
    {
        byte[] data = [1];
        WriteRequest[] operations = [new SetData("/a", data)];
        var connection = _servers.Accept();
        var call = new ClientCall(new Multi(operations));
        _servers.Send(call);

        call.SetCanceled();
        (data[0], operations[0]) = (2, new Delete("/a"));

        var sent = Assert.IsType<Multi>(Assert.Single(connection.Sent).Operation);
        Assert.Equal([1], Assert.IsType<SetData>(Assert.Single(sent.Operations)).Data);
    }
}
