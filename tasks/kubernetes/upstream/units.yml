# The units of upstream Kubernetes, for unit.j2. Paths begin at /var/lib/cluster-os-kubernetes.
# The control plane gets the CPU first. Its programs end if their start or a lease takes too long.
kube-containerd:
  about: containerd of Kubernetes
  start: /usr/bin/containerd --config containerd.toml
  ends_pods: true
  more: [Type=notify, Delegate=yes, KillMode=process, TasksMax=infinity, EnvironmentFile=-/etc/cluster-os-proxy.env]
kube-etcd:
  about: etcd of Kubernetes
  start: >-
    /usr/bin/etcd --name ${NAME} --data-dir etcd --log-level warn
    --initial-cluster ${MEMBERS} --initial-cluster-state ${STATE}
    --listen-peer-urls https://${IP}:2380 --initial-advertise-peer-urls https://${IP}:2380
    --listen-client-urls https://127.0.0.1:2379,https://${IP}:2379 --advertise-client-urls https://${IP}:2379
    --client-cert-auth --trusted-ca-file server/etcd.crt --cert-file server/etcd.pem --key-file server/etcd.pem
    --peer-client-cert-auth --peer-trusted-ca-file server/etcd.crt
    --peer-cert-file server/etcd.pem --peer-key-file server/etcd.pem
    --heartbeat-interval 250 --election-timeout 2500
  more: [EnvironmentFile=/var/lib/cluster-os-kubernetes/server/etcd.env, CPUWeight=1000]
kube-apiserver:
  about: Kubernetes API server
  start: >-
    /opt/cluster-os/kubernetes/bin/kube-apiserver --advertise-address ${IP} --allow-privileged
    --etcd-servers https://127.0.0.1:2379 --etcd-cafile server/etcd.crt
    --etcd-certfile server/etcd.pem --etcd-keyfile server/etcd.pem
    --tls-cert-file server/apiserver.pem --tls-private-key-file server/apiserver.pem --client-ca-file server/ca.crt
    --authorization-mode Node,RBAC --enable-admission-plugins NodeRestriction
    --kubelet-client-certificate server/to-kubelet.pem --kubelet-client-key server/to-kubelet.pem
    --kubelet-certificate-authority server/ca.crt --kubelet-preferred-address-types InternalIP
    --requestheader-client-ca-file server/proxy.crt --requestheader-allowed-names front-proxy-client
    --requestheader-username-headers X-Remote-User --requestheader-group-headers X-Remote-Group
    --requestheader-extra-headers-prefix X-Remote-Extra-
    --proxy-client-cert-file server/proxy.pem --proxy-client-key-file server/proxy.pem
    --service-account-issuer https://kubernetes.default.svc.cluster.local
    --service-account-key-file server/accounts.key --service-account-signing-key-file server/accounts.key
    --service-cluster-ip-range 10.43.0.0/16
  mutating: ' --feature-gates MutatingAdmissionPolicy=true --runtime-config admissionregistration.k8s.io/v1beta1=true'
  # It has no state. After SIGTERM it would wait a minute for its watches, and for an etcd without a majority.
  more: [KillSignal=SIGKILL, SuccessExitStatus=SIGKILL, CPUWeight=1000]
kube-controller-manager:
  about: Kubernetes controller manager
  start: >-
    /opt/cluster-os/kubernetes/bin/kube-controller-manager --kubeconfig server/controller-manager.conf
    --secure-port 0 --use-service-account-credentials --allocate-node-cidrs --cluster-cidr 10.42.0.0/16
    --root-ca-file server/ca.crt --cluster-signing-cert-file server/ca.crt --cluster-signing-key-file server/ca.key
    --service-account-private-key-file server/accounts.key
  more: [CPUWeight=1000]
kube-scheduler:
  about: Kubernetes scheduler
  start: /opt/cluster-os/kubernetes/bin/kube-scheduler --kubeconfig server/scheduler.conf --secure-port 0
  more: [CPUWeight=1000]
kubelet:
  about: kubelet
  start: >-
    /opt/cluster-os/kubernetes/bin/kubelet --config kubelet.json --kubeconfig kubelet.conf
    --node-ip ${IP} --hostname-override ${NAME}
kube-proxy:
  about: Kubernetes Services
  start: /opt/cluster-os/kubernetes/bin/kube-proxy --config kube-proxy.json
kube-network:
  about: Pod network over the mesh
  start: '@TOOL@/upstream/pod-network'
