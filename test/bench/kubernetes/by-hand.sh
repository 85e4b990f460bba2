#!/bin/bash
# The benchmark's peer: makes this lab node a Kubernetes server with kubeadm's certificates and plain
# units. A further server is given the first one's address, and has its authorities in /srv/peer/pki.
# It has no pod network, Services or DNS: a node is Ready without them.
set -euo pipefail
first=${1:-} home=/srv/peer pki=/srv/peer/pki name=$(hostname)
bin=$(echo /opt/cluster-os/envs/role.kubernetes/*/bin)
ip=$(ip -4 -o address show cos0 | sed 's/.* inet \([0-9.]*\).*/\1/')
start() { systemd-run --quiet --collect --unit "peer-$(basename "$1")" -p Restart=always -p RestartSec=2 "$@"; }
retry() { for _ in $(seq 600); do "$@" && return; sleep 1; done; return 1; }
etcd() { etcdctl --endpoints "https://$first:2379" --cacert $pki/etcd/ca.crt --cert $pki/etcd/peer.crt --key $pki/etcd/peer.key "$@"; }

mkdir -p $home/cni
cd $home
/usr/share/cluster-os/tasks/kubernetes/in-container
# Without kubernetesVersion, kubeadm asks the internet.
cat >kubeadm.yaml <<END
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: $ip}
nodeRegistration: {name: $name, criSocket: "unix://$home/containerd.sock"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $("$bin/kubeadm" version -o short)
encryptionAlgorithm: ECDSA-P256
certificatesDir: $pki
END
"$bin/kubeadm" init phase certs all --config kubeadm.yaml
"$bin/kubeadm" init phase kubeconfig super-admin --config kubeadm.yaml --kubeconfig-dir $home
admin=$home/super-admin.conf

members=$name=https://$ip:2380 state=new
if test -n "$first"; then
  added=$(retry etcd member add "$name" --learner --peer-urls "https://$ip:2380")
  members=$(sed -n 's/^ETCD_INITIAL_CLUSTER="\(.*\)"/\1/p' <<<"$added") state=existing
fi
start /usr/bin/etcd --name "$name" --data-dir $home/etcd --initial-cluster "$members" --initial-cluster-state $state \
  --listen-peer-urls "https://$ip:2380" --initial-advertise-peer-urls "https://$ip:2380" \
  --listen-client-urls "https://$ip:2379" --advertise-client-urls "https://$ip:2379" \
  --client-cert-auth --trusted-ca-file $pki/etcd/ca.crt --cert-file $pki/etcd/server.crt --key-file $pki/etcd/server.key \
  --peer-client-cert-auth --peer-trusted-ca-file $pki/etcd/ca.crt \
  --peer-cert-file $pki/etcd/peer.crt --peer-key-file $pki/etcd/peer.key --heartbeat-interval 250 --election-timeout 2500
test -z "$first" || retry etcd member promote "$(awk '/^Member/ { print $2 }' <<<"$added")"

start "$bin/kube-apiserver" --bind-address "$ip" --advertise-address "$ip" --etcd-servers "https://$ip:2379" \
  --etcd-cafile $pki/etcd/ca.crt --etcd-certfile $pki/apiserver-etcd-client.crt --etcd-keyfile $pki/apiserver-etcd-client.key \
  --tls-cert-file $pki/apiserver.crt --tls-private-key-file $pki/apiserver.key --client-ca-file $pki/ca.crt \
  --authorization-mode Node,RBAC --service-account-issuer https://kubernetes.default.svc \
  --service-account-key-file $pki/sa.pub --service-account-signing-key-file $pki/sa.key --service-cluster-ip-range 10.43.0.0/16
retry "$bin/kubectl" --kubeconfig $admin get --raw /readyz
start "$bin/kube-controller-manager" --kubeconfig $admin --secure-port 0
start "$bin/kube-scheduler" --kubeconfig $admin --secure-port 0

echo '{"cniVersion": "1.0.0", "name": "peer", "plugins": [{"type": "loopback"}]}' >cni/10-peer.conflist
cat >containerd.toml <<END
version = 2
root = "$home/containerd"
state = "/run/peer-containerd"
grpc.address = "$home/containerd.sock"
[plugins."io.containerd.grpc.v1.cri"]
  disable_apparmor = true
  disable_hugetlb_controller = true
  containerd.snapshotter = "native"
  cni = {bin_dir = "/usr/lib/cni", conf_dir = "$home/cni"}
END
cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: $ip
containerRuntimeEndpoint: unix://$home/containerd.sock
failSwapOn: false
oomScoreAdj: 0
evictionHard: {memory.available: 100Mi}
END
start /usr/bin/containerd --config $home/containerd.toml
start "$bin/kubelet" --config $home/kubelet.yaml --kubeconfig $admin --node-ip "$ip" --root-dir $home/kubelet --cert-dir $home/kubelet/pki
