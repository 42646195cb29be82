using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Contract;

/// <summary>
/// What every recipe in <see cref="RecipeTable"/> tolerates of its caller, in each form in which it can be created. A
/// call that hangs fails its test by the timeout. Each subject has its own class, so that they run in parallel.
/// </summary>
public abstract class RecipeContract : IClassFixture<Ensembles>
{
    protected const int TimeoutMs = 60_000;

    public static TheoryData<string, Form> All => Cases(static (_, _) => true);

    public static TheoryData<string, Form> WithBuffers => Cases(static (row, _) => row.StoredAsync is not null);

    public static TheoryData<string, Form> WithUserCode => Cases(static (row, _) => row.RunsUserCode);

    public static TheoryData<string, Form> Waiting => Cases(static (row, _) => row.BlockAsync is not null);

    public static TheoryData<string, Form> Lasting => Cases(static (_, form) => form == Form.Sessions);

    protected static CancellationToken? LostOf(IAsyncDisposable? result) => result switch
    {
        Hold hold => hold.Lost,
        MultiHold holds => holds.Lost,
        ServiceRegistration registration => registration.Lost,
        _ => null,
    };

    private protected static TheoryData<string, Form> Cases(Func<RecipeRow, Form, bool> applies)
    {
        var cases = new TheoryData<string, Form>();
        foreach (var row in RecipeTable.Rows)
            foreach (var form in row.Forms.Where(form => applies(row, form))) cases.Add(row.Name, form);
        return cases;
    }
}
