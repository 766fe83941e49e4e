<?xml version="1.0" encoding="utf-8"?>
<Suppressions>
  <!-- In release 1.1 this class also implemented ISharedHeaders. That interface was internal, so no program can depend on it. -->
  <Suppression>
    <DiagnosticId>CP0008</DiagnosticId>
    <Target>T:Walrus.Storage.Slivers.EmbeddedSliverStore</Target>
    <Left>lib/net10.0/Walrus.Storage.Embedded.dll</Left>
    <Right>lib/net10.0/Walrus.Storage.Embedded.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
</Suppressions>
