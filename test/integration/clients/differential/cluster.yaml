# The objects that every generated command starts with. No controller runs, so nothing changes by itself.
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Namespace, metadata: {name: other, labels: {app: web}}, status: {phase: Active}}
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: default}}
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: other}}
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: robot}, imagePullSecrets: [{name: sec}, {name: gone}]}
- apiVersion: v1
  kind: Node
  metadata: {name: n1, labels: {zone: a, node-role.kubernetes.io/control-plane: ""}}
  spec: {podCIDR: 10.1.0.0/24, podCIDRs: [10.1.0.0/24]}
  status: &node
    capacity: {cpu: "2", memory: 4Gi, pods: "110", hugepages-2Mi: 4Mi, example.com/gpu: "1"}
    conditions: [{type: Ready, status: "True", reason: KubeletReady, lastTransitionTime: &t "2015-02-01T00:00:00Z"}]
    addresses: [{type: InternalIP, address: 192.0.2.1}]
- apiVersion: v1
  kind: Node
  metadata: {name: n2, labels: {zone: b}}
  spec: {unschedulable: true, taints: [{key: gpu, value: "1", effect: NoSchedule}]}
  status: *node
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    name: web
    uid: web
    generation: 2
    labels: {app: web, tier: front}
    annotations: {deployment.kubernetes.io/revision: "2", note: hello, a.b/c: d}
  spec:
    replicas: 2
    selector: &webPods {matchLabels: {app: web}}
    template: &web
      metadata: {labels: {app: web}}
      spec: &webSpec
        initContainers: [{name: init, image: busybox}]
        containers:
        - name: c
          image: nginx:1
          ports: [{containerPort: 80, name: http}, {containerPort: 53, protocol: UDP}]
          env: [{name: A, value: b}, {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
          resources: {requests: {cpu: 100m}, limits: {memory: 64Mi}}
          readinessProbe: {httpGet: {path: /, port: http}}
        - {name: side, image: busybox}
        volumes: [{name: v, emptyDir: {}}]
  status: {observedGeneration: 2, replicas: 2, updatedReplicas: 2, readyReplicas: 2, availableReplicas: 2}
- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: api, generation: 1}
  spec:
    paused: true
    selector: &apiPods {matchLabels: {app: db}}
    template: &plain {metadata: {labels: {app: db}}, spec: &plainSpec {containers: [{name: c, image: "nginx:1"}]}}
- apiVersion: apps/v1
  kind: ReplicaSet
  metadata:
    name: web-1
    labels: {app: web}
    annotations: {deployment.kubernetes.io/revision: "1", kubernetes.io/change-cause: first}
    ownerReferences: &ofWeb [{apiVersion: apps/v1, kind: Deployment, name: web, uid: web, controller: true}]
  spec: {replicas: 0, selector: *webPods, template: {metadata: {labels: {app: web}}, spec: *plainSpec}}
- apiVersion: apps/v1
  kind: ReplicaSet
  metadata:
    {name: web-2, uid: web-2, labels: {app: web}, annotations: {deployment.kubernetes.io/revision: "2"}, ownerReferences: *ofWeb}
  spec: {replicas: 2, selector: *webPods, template: *web}
  status: {replicas: 2}
- apiVersion: v1
  kind: Pod
  metadata:
    name: web-a
    uid: web-a
    labels: {app: web}
    ownerReferences: &ofSet [{apiVersion: apps/v1, kind: ReplicaSet, name: web-2, uid: web-2, controller: true}]
  spec: {<<: *webSpec, nodeName: n1}
  status: &running
    phase: Running
    podIP: 10.1.0.5
    conditions: [{type: Ready, status: "True", lastTransitionTime: *t}]
    containerStatuses: [{name: c, ready: true, restartCount: 1, state: {running: {startedAt: *t}}}]
- {apiVersion: v1, kind: Pod, metadata: {name: web-b, labels: {app: web}, ownerReferences: *ofSet}, spec: *webSpec, status: {phase: Pending}}
- {apiVersion: v1, kind: Pod, metadata: {name: solo, annotations: {note: "a\e[2Jb\rc"}}, spec: {<<: *plainSpec, nodeName: n2}, status: *running}
- {apiVersion: v1, kind: Pod, metadata: {name: done, labels: {job: once}}, spec: {<<: *plainSpec, nodeName: n1}, status: {phase: Succeeded}}
- apiVersion: v1
  kind: Pod
  metadata:
    {name: agent-a, labels: {app: db}, ownerReferences: [&ofAgent {apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: agent, controller: true}]}
  spec: {<<: *plainSpec, nodeName: n1}
  status: *running
- {apiVersion: v1, kind: Pod, metadata: {name: solo, namespace: other, labels: {app: web}}, spec: *plainSpec}
- apiVersion: apps/v1
  kind: StatefulSet
  metadata: {name: db, generation: 1, labels: {app: db}}
  spec: {replicas: 2, serviceName: db, selector: *apiPods, template: *plain}
  status: {observedGeneration: 1, replicas: 2, readyReplicas: 1}
- {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent, uid: agent}, spec: {selector: *apiPods, template: *plain}}
- apiVersion: apps/v1
  kind: ControllerRevision
  metadata: {name: agent-1, labels: {app: db}, ownerReferences: [*ofAgent]}
  revision: 1
  data: {spec: {template: {$patch: replace, metadata: {labels: {app: db}}, spec: {containers: [{name: c, image: old}]}}}}
- apiVersion: apps/v1
  kind: ControllerRevision
  metadata: {name: agent-2, labels: {app: db}, ownerReferences: [*ofAgent]}
  revision: 2
  data: {spec: {template: {$patch: replace, <<: *plain}}}
- {apiVersion: v1, kind: ReplicationController, metadata: {name: old}, spec: {replicas: 1, selector: {app: db}, template: *plain}}
- apiVersion: batch/v1
  kind: Job
  metadata: {name: once}
  spec:
    manualSelector: true
    selector: {matchLabels: {job: once}}
    template: &job {metadata: {labels: {job: once}}, spec: {<<: *plainSpec, restartPolicy: Never}}
- {apiVersion: batch/v1, kind: CronJob, metadata: {name: nightly}, spec: {schedule: "@daily", jobTemplate: {spec: {template: *job}}}}
- apiVersion: v1
  kind: Service
  metadata: {name: web, labels: {app: web}}
  spec: {clusterIP: None, clusterIPs: [None], selector: {app: web}, ports: [{name: http, port: 80, targetPort: http}]}
- apiVersion: discovery.k8s.io/v1
  kind: EndpointSlice
  metadata: {name: web-x, labels: {kubernetes.io/service-name: web}}
  addressType: IPv4
  endpoints: [{addresses: [10.1.0.5], conditions: {ready: true}}]
  ports: [{name: http, port: 80}]
- apiVersion: v1
  kind: ConfigMap
  metadata:
    name: cfg
    labels: {app: web}
    annotations:
      note: hello
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"v1","data":{"a":"b","old":"x"},"kind":"ConfigMap","metadata":{"annotations":{},"labels":{"app":"web"},"name":"cfg","namespace":"default"}}
  data: {a: b, old: x, my.key: "two\nlines\n"}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: big, labels: {tier: "10"}}, data: {"10": "\e[31m<é>\t", "9": "yes"}, binaryData: {b: /w==}}
- {apiVersion: v1, kind: Secret, metadata: {name: sec}, data: {a: Yg==, pass-word: /w==}}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: reader}, rules: [{apiGroups: [""], resources: [pods], verbs: [get, list]}]}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: RoleBinding
  metadata: {name: readers}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader}
  subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: alice}]
- apiVersion: v1
  kind: Event
  metadata: {name: e1}
  involvedObject: {apiVersion: v1, kind: Pod, name: web-a, namespace: default, uid: web-a, fieldPath: "spec.containers{c}"}
  type: Warning
  reason: "Back\e[1mOff"
  message: "failed \e]0;title\a\rover\nnext line "
  source: {component: kubelet, host: n1}
  count: 3
  firstTimestamp: "2014-02-01T00:00:00Z"
  lastTimestamp: *t
- apiVersion: v1
  kind: Event
  metadata: {name: e2}
  involvedObject: {apiVersion: apps/v1, kind: Deployment, name: web, namespace: default, uid: web}
  type: Normal
  reason: Scaled
  message: Scaled up
  reportingComponent: deployment-controller
  eventTime: "2013-02-01T00:00:00.000000Z"
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: widgets.example.com}
  spec:
    group: example.com
    scope: Namespaced
    names: &names {plural: widgets, singular: widget, kind: Widget, listKind: WidgetList, shortNames: [wd]}
    versions:
    - name: v1
      served: true
      storage: true
      additionalPrinterColumns: [{name: Big, type: integer, jsonPath: .spec.big}, {name: Text, type: string, jsonPath: .spec.text}]
      schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, description: Anything., x-kubernetes-preserve-unknown-fields: true}}}}
  status:
    acceptedNames: *names
    storedVersions: [v1]
    conditions: [{type: NamesAccepted, status: "True"}, {type: Established, status: "True"}]
- apiVersion: example.com/v1
  kind: Widget
  metadata: {name: w1, generation: 1, labels: {app: web}}
  spec: {big: 9007199254740993, ratio: 0.5, text: "a\e[2J\tb", podIPs: [{URLPath: /, n: null}, [1], x], empty: {}}
- apiVersion: certificates.k8s.io/v1
  kind: CertificateSigningRequest
  metadata: {name: request}
  spec:
    signerName: example.com/a
    username: alice
    usages: [client auth]
    expirationSeconds: 7200
    request: "\
      LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlJQkVUQ0J4QUlCQURBNU1RNHdEQVlEVlFRRERBVmhiR2xqWlRFTU1Bb0dB\
      MVVFQ2d3RFpHVjJNUXd3Q2dZRApWUVFLREFOdmNITXhDekFKQmdOVkJBWVRBa1JGTUNvd0JRWURLMlZ3QXlFQVZXajFLd3UxRlVOL0prQm5p\
      T1FWCnpSM2loWFR6MEZGVDJRNmVKSzZvNVF5Z1dEQldCZ2txaGtpRzl3MEJDUTR4U1RCSE1FVUdBMVVkRVFRK01EeUMKQ1dFdVpYaGhiWEJz\
      WllJSllpNWxlR0Z0Y0d4bGh3VEFBQUlCaHhBZ0FRMjRBQUFBQUFBQUFBQUFBQUFCaGd4egpjR2xtWm1VNkx5OWhMMkl3QlFZREsyVndBMEVB\
      OHZpdWxvWjlzcmpjTERqSjY4dTNHUDgxZmZFaVFSaVArQ1RWCmpSb2YyVHdOVm1jM051VHBRMVIwdTJtZGhiK0ZwaDQ5NlBUL3pjeXN4OVlT\
      d1RaRERBPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg=="
