# For deploy.py, which fills in the names between at signs, and makes the Secret hub.
# The Secret hub-state is the database.
apiVersion: v1
kind: List
items:
  - {apiVersion: v1, kind: ServiceAccount, metadata: {name: hub}}
  - {apiVersion: v1, kind: Secret, metadata: {name: hub-state}}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata: {name: hub}
    rules:
      - {apiGroups: [""], resources: [pods], verbs: [get, list, watch, create, delete]}
      - {apiGroups: [""], resources: [events], verbs: [get, list, watch]}
      - {apiGroups: [""], resources: [secrets], resourceNames: [hub-state], verbs: [get, update]}
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: RoleBinding
    metadata: {name: hub}
    roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: hub}
    subjects: [{kind: ServiceAccount, name: hub, namespace: jupyter}]
  # The right to create pods would otherwise make the hub root on every node.
  - apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicy
    metadata: {name: cluster-os-notebooks}
    spec:
      matchConstraints:
        resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
      matchConditions:
        - {name: hub, expression: "request.userInfo.username == 'system:serviceaccount:jupyter:hub'"}
      validations:
        - message: a notebook runs as an ordinary user
          expression: >-
            (object.spec.containers + object.spec.?initContainers.orValue([])).all(c,
              c.securityContext.runAsUser >= 1000 && c.securityContext.runAsUser != 60900 &&
              c.securityContext.runAsGroup >= 1000 && !c.securityContext.allowPrivilegeEscalation &&
              !c.securityContext.?privileged.orValue(false) && !has(c.securityContext.capabilities)) &&
            object.spec.?securityContext.?supplementalGroups.orValue([]).all(gid, gid >= 1000)
        - message: a notebook stays in its pod
          expression: >-
            !object.spec.?hostNetwork.orValue(false) && !object.spec.?hostPID.orValue(false) &&
            !object.spec.?hostIPC.orValue(false) &&
            object.spec.?volumes.orValue([]).all(v, has(v.hostPath) && v.hostPath.path.matches(
              '^(/opt/cluster-os/envs|/usr/local/share/jupyter/kernels|/var/lib/cluster-os-jupyterhub/accounts|/shared|(/shared)?/home/[a-z_][a-z0-9_.-]*)$'))
  - apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicyBinding
    metadata: {name: cluster-os-notebooks}
    spec: {policyName: cluster-os-notebooks, validationActions: [Deny]}
  # A fixed address, which SLURM's jobs reach too.
  - apiVersion: v1
    kind: Service
    metadata: {name: hub-api}
    spec: {clusterIP: 10.43.0.80, selector: {app: hub}, ports: [{port: 8081, protocol: TCP}]}
  - apiVersion: v1
    kind: Service
    metadata: {name: jupyter}
    spec: {type: NodePort, selector: {app: hub}, ports: [{port: 443, protocol: TCP, targetPort: 8443, nodePort: @PORT@}]}
  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: hub}
    spec:
      strategy: {type: Recreate}
      selector: {matchLabels: {app: hub}}
      template:
        metadata: {labels: {app: hub, cluster-os/delete-when-down: "true"}, annotations: {cluster-os/digest: "@DIGEST@"}}
        spec:
          serviceAccountName: hub
          enableServiceLinks: false
          terminationGracePeriodSeconds: 15
          securityContext: {runAsUser: 60900, runAsGroup: 60900, fsGroup: 60900}
          tolerations:
            - {key: node.kubernetes.io/unreachable, effect: NoExecute, operator: Exists, tolerationSeconds: 30}
            - {key: node.kubernetes.io/not-ready, effect: NoExecute, operator: Exists, tolerationSeconds: 30}
          containers:
            - name: hub
              image: localhost/base:1
              imagePullPolicy: Never
              command: [@PREFIX@/bin/python, -B, /config/keeper.py]
              securityContext: {allowPrivilegeEscalation: false}
              resources: {requests: {memory: 256Mi}}
              env:
                - {name: PATH, value: "@PREFIX@/bin:/usr/bin"}
                - {name: PYTHONPATH, value: /config}
                - {name: POD_NAMESPACE, value: jupyter}
              readinessProbe: {httpGet: {path: /hub/health, port: 8081}, periodSeconds: 2, timeoutSeconds: 10, failureThreshold: 10}
              volumeMounts:
                - {name: envs, mountPath: /opt/cluster-os/envs, readOnly: true, mountPropagation: HostToContainer}
                - {name: config, mountPath: /config, readOnly: true}
                - {name: accounts, mountPath: /etc/accounts, readOnly: true}
                - {name: programs, mountPath: /programs, readOnly: true}
                - {name: gate, mountPath: /gate}
                - {name: secret, mountPath: /secret}
                - {name: state, mountPath: /state}
          volumes:
            # It keeps the pod waiting until the node has the environment.
            - {name: programs, hostPath: {path: @PREFIX@/bin, type: Directory}}
            - {name: envs, hostPath: {path: /opt/cluster-os/envs, type: Directory}}
            - {name: config, hostPath: {path: @HERE@/hub, type: Directory}}
            - {name: accounts, hostPath: {path: /var/lib/cluster-os-jupyterhub/accounts, type: Directory}}
            - {name: gate, hostPath: {path: /run/cluster-os-jupyterhub/gate, type: Directory}}
            - {name: secret, secret: {secretName: hub, defaultMode: 0440}}
            - {name: state, emptyDir: {}}
