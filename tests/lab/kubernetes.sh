#!/usr/bin/env bash
# Starts Kubernetes with one machine and local volumes. It pulls every image from the lab's registry. Run it inside the lab, after Docker.
set -euo pipefail
address=10.200.0.1
folder=$LAB/machine/kubernetes
mkdir -p "$folder/cni"
cd "$folder"
export KUBECONFIG=$folder/config

start() {
  "$@" >"$LAB/logs/$1.log" 2>&1 &
}

# These settings apply only to the lab's network.
ip link add cni0 type bridge
ip address add 10.244.0.1/24 dev cni0
ip link set cni0 up
ip address add $address/32 dev lo
ip route add 10.96.0.0/24 dev cni0
echo 1 >/proc/sys/net/ipv4/ip_forward
iptables --policy FORWARD ACCEPT

openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=lab \
  -addext subjectAltName=IP:127.0.0.1,IP:$address,IP:10.96.0.1 2>"$LAB/logs/openssl.log"
token=$(openssl rand -hex 16)
echo "$token,admin,1,system:masters" >tokens.csv
cat >config <<END
apiVersion: v1
kind: Config
current-context: lab
contexts: [{name: lab, context: {cluster: lab, user: admin}}]
clusters: [{name: lab, cluster: {server: "https://127.0.0.1:6443", certificate-authority: $folder/cert.pem}}]
users: [{name: admin, user: {token: "$token"}}]
END
cat >cni/pods.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "cni0", "isDefaultGateway": true, "hairpinMode": true,
 "ipam": {"type": "host-local", "subnet": "10.244.0.0/24"}}]}
END
cat >containerd.toml <<END
version = 2
root = "$folder/containerd"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "localhost:5000/pause:1"
  restrict_oom_score_adj = true
  disable_apparmor = true
  cni = {bin_dir = "/usr/lib/cni", conf_dir = "$folder/cni"}
  registry.mirrors."*".endpoint = ["http://localhost:5000"]
END
cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
featureGates: {KubeletInUserNamespace: true}
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
address: $address
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
cgroupDriver: cgroupfs
failCgroupV1: false
failSwapOn: false
oomScoreAdj: 0
resolvConf: ""
clusterDNS: [$address]
clusterDomain: cluster.local
imageGCHighThresholdPercent: 100
evictionHard: {nodefs.available: 0%}
localStorageCapacityIsolation: false
END
cat >Corefile <<END
.:53 {
  bind $address
  kubernetes cluster.local in-addr.arpa {
    kubeconfig $KUBECONFIG
    ttl 30
  }
}
END

start containerd --config containerd.toml
start etcd --data-dir etcd --unsafe-no-fsync --listen-peer-urls http://127.0.0.1:2380 \
  --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379
start kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=$address --tls-cert-file=cert.pem \
  --tls-private-key-file=key.pem --token-auth-file=tokens.csv --authorization-mode=RBAC --service-cluster-ip-range=10.96.0.0/24 \
  --service-account-issuer=lab --service-account-key-file=key.pem --service-account-signing-key-file=key.pem \
  --kubelet-preferred-address-types=InternalIP
timeout 300 sh -c 'until kubectl get --raw /readyz >/dev/null 2>&1; do sleep 1; done'
start kube-controller-manager --kubeconfig=config --leader-elect=false --secure-port=0 --service-account-private-key-file=key.pem \
  --root-ca-file=cert.pem
start kube-scheduler --kubeconfig=config --leader-elect=false --secure-port=0
start kubelet --kubeconfig=config --config=kubelet.yaml --node-ip=$address --root-dir="$folder/kubelet" --cert-dir="$folder/pki"
start kube-proxy --kubeconfig=config --proxy-mode=iptables --cluster-cidr=10.244.0.0/24 --oom-score-adj=0 --conntrack-max-per-core=0 \
  --conntrack-tcp-timeout-established=0 --conntrack-tcp-timeout-close-wait=0
start coredns -conf Corefile

# The volumes are of the kind local, because hostPath ignores fsGroup. They claim to be large, so that the chart's defaults fit.
for volume in "$LAB"/machine/volumes/*; do
  cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-${volume##*/}}
spec:
  capacity: {storage: 1Ti}
  accessModes: [ReadWriteOnce]
  local: {path: $volume}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
END
done | kubectl create --filename -
kubectl wait node/lab --for=create --timeout=5m
kubectl wait node/lab --for=condition=Ready --timeout=5m
