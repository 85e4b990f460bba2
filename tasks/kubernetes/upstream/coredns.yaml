# DNS for pods. Each node asks its own CoreDNS, so a dead node costs no answer.
apiVersion: v1
kind: List
items:
  - {apiVersion: v1, kind: ServiceAccount, metadata: {name: coredns, namespace: kube-system}}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata: {name: "cluster-os:coredns"}
    rules:
      - {apiGroups: ["", discovery.k8s.io], resources: [services, endpoints, namespaces, endpointslices], verbs: [list, watch]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata: {name: "cluster-os:coredns"}
    roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "cluster-os:coredns"}
    subjects: [{kind: ServiceAccount, name: coredns, namespace: kube-system}]
  - apiVersion: v1
    kind: ConfigMap
    metadata: {name: coredns, namespace: kube-system}
    data:
      Corefile: |
        .:53 {
          errors
          ready
          reload
          hosts /nodes/hosts {
            ttl 30
            fallthrough
          }
          kubernetes cluster.local in-addr.arpa
          import /tmp/forward
        }
  - apiVersion: apps/v1
    kind: DaemonSet
    metadata: {name: coredns, namespace: kube-system}
    spec:
      selector: {matchLabels: {k8s-app: kube-dns}}
      template:
        metadata: {labels: {k8s-app: kube-dns}}
        spec:
          serviceAccountName: coredns
          priorityClassName: system-node-critical
          dnsPolicy: Default
          tolerations: [{operator: Exists}]
          containers:
            - name: coredns
              image: localhost/base:1
              imagePullPolicy: Never
              # `forward` refuses to start on a node that has no name server, and would ask itself on loopback.
              command:
                - sh
                - -c
                - |
                  echo '# No name server.' >/tmp/forward
                  ! grep '^nameserver' /etc/resolv.conf | grep -qv ' 127[.]' ||
                    echo 'forward . /etc/resolv.conf' >/tmp/forward
                  exec /coredns -conf /etc/coredns/Corefile
              env:
                - {name: HTTP2_READ_IDLE_TIMEOUT_SECONDS, value: "5"}
                - {name: HTTP2_PING_TIMEOUT_SECONDS, value: "5"}
              readinessProbe: {httpGet: {path: /ready, port: 8181}, periodSeconds: 3, timeoutSeconds: 5}
              volumeMounts:
                - {name: program, mountPath: /coredns, readOnly: true}
                - {name: config, mountPath: /etc/coredns}
                - {name: nodes, mountPath: /nodes, readOnly: true}
          volumes:
            - {name: nodes, hostPath: {path: /run/cluster-os-kubernetes-dns, type: DirectoryOrCreate}}
            - {name: program, hostPath: {path: /opt/cluster-os/kubernetes/bin/coredns, type: File}}
            - {name: config, configMap: {name: coredns}}
  - apiVersion: v1
    kind: Service
    metadata: {name: kube-dns, namespace: kube-system}
    spec:
      clusterIP: 10.43.0.10
      internalTrafficPolicy: Local
      selector: {k8s-app: kube-dns}
      ports: [{name: udp, port: 53, protocol: UDP}, {name: tcp, port: 53, protocol: TCP}]
