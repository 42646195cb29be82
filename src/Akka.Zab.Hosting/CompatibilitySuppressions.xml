<?xml version="1.0" encoding="utf-8"?>
<!-- These methods lost only their "this". Compiled programs still bind to them, and source code binds to the extension
     methods of Akka.Zab.Client.Hosting. -->
<Suppressions>
  <Suppression>
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Akka.Zab.Hosting.ZabAkkaHostingExtensions.WithZabClient(Akka.Hosting.AkkaConfigurationBuilder,System.String,System.Nullable{System.TimeSpan})</Target>
    <Left>lib/net10.0/Akka.Zab.Hosting.dll</Left>
    <Right>lib/net10.0/Akka.Zab.Hosting.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
  <Suppression>
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Akka.Zab.Hosting.ZabAkkaHostingExtensions.WithZabDiscovery(Akka.Hosting.AkkaConfigurationBuilder,System.Action{Akka.Zab.Hosting.ZabDiscoveryOptions})</Target>
    <Left>lib/net10.0/Akka.Zab.Hosting.dll</Left>
    <Right>lib/net10.0/Akka.Zab.Hosting.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
  <Suppression>
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Akka.Zab.Hosting.ZabAkkaHostingExtensions.WithZabSeedNodes(Akka.Hosting.AkkaConfigurationBuilder,System.String)</Target>
    <Left>lib/net10.0/Akka.Zab.Hosting.dll</Left>
    <Right>lib/net10.0/Akka.Zab.Hosting.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
</Suppressions>
