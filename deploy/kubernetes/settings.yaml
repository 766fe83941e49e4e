# Settings that all processes of the cluster share. Any server option can be set here: Walrus__ScrubRate for --scrub-rate.
apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
data:
  Walrus__Bind: 0.0.0.0
  Walrus__Data: /data
  Walrus__Keys: /keys
  Walrus__Genesis: /genesis/genesis.bin
  Walrus__Journal: postgres
  Orleans__Endpoints__SiloPort: "11111"
  Orleans__Clustering__ProviderType: AdoNet
  Orleans__Clustering__Invariant: Npgsql
  Orleans__Clustering__ConnectionName: walrusdb
  Orleans__GrainStorage__Default__ProviderType: AdoNet
  Orleans__GrainStorage__Default__Invariant: Npgsql
  Orleans__GrainStorage__Default__ConnectionName: walrusdb
