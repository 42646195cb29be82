using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Contract;

/// <summary>Keeps the contract complete when a recipe is added.</summary>
public sealed class RecipeTableTests
{
    [Fact]
    public void Every_public_recipe_has_a_row_with_the_columns_that_apply_to_it()
    {
        var recipes = typeof(ZabMutex).Assembly.GetExportedTypes()
            .Where(static type => type.Namespace == typeof(ZabMutex).Namespace && RecipeRow.FormsOf(type).Any());

        Assert.Contains(typeof(ZabMutex), recipes);
        Assert.All(recipes, static type =>
        {
            var rows = RecipeTable.Rows.Where(row => row.Types.Contains(type)).ToList();
            var parameters = RecipeRow.PublicMethods(type).SelectMany(static method => method.GetParameters()).ToList();
            Assert.NotEmpty(rows);
            if (!type.IsAbstract) Assert.Contains(Form.Sessions, RecipeRow.FormsOf(type));
            if (parameters.Exists(static parameter => parameter.ParameterType == typeof(byte[])))
                Assert.Contains(rows, static row => row.StoredAsync is not null);
            if (parameters.Exists(static parameter => parameter.Name is "work" or "change" or "health"))
                Assert.Contains(rows, static row => row.RunsUserCode);
            if (type.GetMethods().Any(static method => method.Name.StartsWith("TryAcquire", StringComparison.Ordinal)))
                Assert.Contains(rows, static row => row.TryAsync is not null);
        });
    }
}
