<?xml version="1.0" encoding="utf-8"?>
<!-- Differences from the baseline's public API that a release accepts. -->
<Suppressions>
  <!-- Programs call grain interfaces, and only Walrus.Grains implements them, so they may gain methods. -->
  <Suppression>
    <DiagnosticId>CP0006</DiagnosticId>
    <Target>M:Walrus.Grains.Contracts.Ledger.ILedgerGrain.AppendDecidedAsync(System.UInt64,System.Byte[])</Target>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
  <!-- Parts of the dashboard's own pages. They were public only because Razor makes every component public. -->
  <Suppression>
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Walrus.Dashboard.Buckets.FolderView</Target>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
  <Suppression>
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Walrus.Dashboard.Buckets.ObjectRow</Target>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
  <Suppression>
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Walrus.Dashboard.Buckets.ObjectUpload</Target>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
</Suppressions>
