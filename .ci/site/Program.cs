// Writes the input of DocFX to the given folder. .ci/docs runs this program in the repository's root.
using Akka.Zab.Site;

var site = new SiteFolder(args[0]);
site.AddManual();
site.Write("reference/metrics.md", await ReferencePages.MetricsAsync());
foreach (var (path, text) in ReferencePages.Commands()) site.Write($"reference/{path}", text);
foreach (var file in ReferencePages.Files) site.Write(file.Page, ReferencePages.InSections(file));
site.Write("reference/toc.md", ReferencePages.Navigation());
site.Write("toc.md", "# [Manual](manual/)\n# [Commands, settings and metrics](reference/)\n# [API](api/)\n");
