# One document per kind: an object that is accepted with what its defaults add, and changes that are refused. `defaults` and
# `errors` holds the expected messages. UPDATE=1 rewrites them; review the diff like code.
---
kind: v1/ConfigMap
object:
  data:
    a: b
defaults: {}
refused:
  - change:
      data.a/b: x
    errors:
      - "data[a/b]: Invalid value: \"a/b\": a valid config key must consist of alphanumeric characters, '-', '_' or '.' (e.g. 'key.name',  or 'KEY_NAME',  or 'key-name', regex used for validation is '[-._a-zA-Z0-9]+')"
  - change:
      binaryData.a: eA==
    errors:
      - 'data[a]: Invalid value: "a": duplicate of key present in binaryData'
---
kind: v1/Endpoints
object:
  subsets:
    - addresses:
        - ip: 10.0.0.1
      ports:
        - port: 80
defaults:
  subsets.0.ports.0.protocol: TCP
refused:
  - change:
      subsets.0.addresses.0.ip: 127.0.0.1
    errors:
      - 'subsets[0].addresses[0].ip: Invalid value: "127.0.0.1": may not be in the loopback range (127.0.0.0/8, ::1/128)'
  - change:
      subsets.0.ports.0.port: 0
    errors:
      - "subsets[0].ports[0].port: Invalid value: 0: must be between 1 and 65535, inclusive"
---
kind: v1/Event
object:
  involvedObject:
    kind: Pod
    name: a
    namespace: default
defaults:
  source: {}
  reportingComponent: ""
  reportingInstance: ""
refused:
  - change:
      involvedObject.namespace: other
    errors:
      - 'involvedObject.namespace: Invalid value: "other": does not match event.namespace'
---
kind: v1/LimitRange
object:
  spec:
    limits:
      - type: Container
        max:
          cpu: "1"
defaults:
  spec.limits.0.default:
    cpu: "1"
  spec.limits.0.defaultRequest:
    cpu: "1"
refused:
  - change:
      spec.limits.0.min:
        cpu: "2"
    errors:
      - 'spec.limits[0].min[cpu]: Invalid value: "2": min value 2 is greater than max value 1'
      - 'spec.limits[0].defaultRequest[cpu]: Invalid value: "1": min value 2 is greater than default request value 1'
      - 'spec.limits[0].default[cpu]: Invalid value: "2": min value 2 is greater than default value 1'
---
kind: v1/Namespace
object: {}
defaults:
  spec:
    finalizers:
      - kubernetes
  status:
    phase: Active
refused:
  - change:
      spec.finalizers:
        - bad name
    errors:
      - "spec.finalizers: Invalid value: \"bad name\": name part must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')"
      - 'spec.finalizers: Invalid value: "bad name": name is neither a standard finalizer name nor is it fully qualified'
---
kind: v1/Node
object:
  spec:
    podCIDRs:
      - 10.1.0.0/24
defaults:
  spec.podCIDR: 10.1.0.0/24
  status:
    daemonEndpoints:
      kubeletEndpoint:
        Port: 0
    nodeInfo:
      machineID: ""
      systemUUID: ""
      bootID: ""
      kernelVersion: ""
      osImage: ""
      containerRuntimeVersion: ""
      kubeletVersion: ""
      kubeProxyVersion: ""
      operatingSystem: ""
      architecture: ""
refused:
  - change:
      spec.taints:
        - key: a
          effect: Never
    errors:
      - 'metadata.taints[0].effect: Unsupported value: "Never": supported values: "NoSchedule", "PreferNoSchedule", "NoExecute"'
  - change:
      spec.podCIDRs:
        - 10.1.0.0
    errors:
      - 'spec.podCIDRs[0]: Invalid value: "10.1.0.0": must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)'
---
kind: v1/PersistentVolume
object:
  spec:
    capacity:
      storage: 1Gi
    accessModes:
      - ReadWriteOnce
    hostPath:
      path: /data
defaults:
  spec.hostPath.type: ""
  spec.persistentVolumeReclaimPolicy: Retain
  spec.volumeMode: Filesystem
  status:
    phase: Pending
refused:
  - change:
      spec.accessModes: []
    errors:
      - "spec.accessModes: Required value"
  - change:
      spec.capacity: {}
    errors:
      - "spec.capacity: Required value"
      - 'spec.capacity: Unsupported value: {}: supported values: "storage"'
  - change:
      spec.nfs:
        server: a
        path: /
    errors:
      - "spec.nfs: Forbidden: may not specify more than 1 volume type"
---
kind: v1/PersistentVolumeClaim
object:
  spec:
    accessModes:
      - ReadWriteOnce
    resources:
      requests:
        storage: 1Gi
defaults:
  spec.volumeMode: Filesystem
  status:
    phase: Pending
refused:
  - change:
      spec.accessModes:
        - Sometimes
    errors:
      - 'spec.accessModes: Unsupported value: "Sometimes": supported values: "ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"'
  - change:
      spec.resources: {}
    errors:
      - "spec.resources[storage]: Required value"
---
kind: v1/Pod
object:
  spec:
    containers:
      - name: web
        image: nginx:1.27
defaults:
  spec.containers.0.resources: {}
  spec.containers.0.terminationMessagePath: /dev/termination-log
  spec.containers.0.terminationMessagePolicy: File
  spec.containers.0.imagePullPolicy: IfNotPresent
  spec.dnsPolicy: ClusterFirst
  spec.restartPolicy: Always
  spec.securityContext: {}
  spec.terminationGracePeriodSeconds: 30
  spec.schedulerName: default-scheduler
  spec.enableServiceLinks: true
  status:
    phase: Pending
    qosClass: BestEffort
refused:
  - change:
      spec.containers: []
    errors:
      - "spec.containers: Required value"
  - change:
      spec.containers.0.name: Web
    errors:
      - "spec.containers[0].name: Invalid value: \"Web\": a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')"
  - change:
      spec.containers.0.image: ""
    errors:
      - "spec.containers[0].image: Required value"
  - change:
      spec.restartPolicy: Maybe
    errors:
      - 'spec.restartPolicy: Unsupported value: "Maybe": supported values: "Always", "OnFailure", "Never"'
  - change:
      spec.containers.0.ports:
        - containerPort: 70000
    errors:
      - "spec.containers[0].ports[0].containerPort: Invalid value: 70000: must be between 1 and 65535, inclusive"
  - change:
      spec.containers.0.volumeMounts:
        - name: none
          mountPath: /a
    errors:
      - 'spec.containers[0].volumeMounts[0].name: Not found: "none"'
  - change:
      spec.containers.0.resources:
        requests:
          cpu: "2"
        limits:
          cpu: "1"
    errors:
      - 'spec.containers[0].resources.requests: Invalid value: "2": must be less than or equal to cpu limit of 1'
---
kind: v1/PodTemplate
object:
  template:
    metadata:
      labels:
        a: b
    spec:
      containers:
        - name: web
          image: nginx
defaults:
  template.spec.containers.0.resources: {}
  template.spec.containers.0.terminationMessagePath: /dev/termination-log
  template.spec.containers.0.terminationMessagePolicy: File
  template.spec.containers.0.imagePullPolicy: Always
  template.spec.dnsPolicy: ClusterFirst
  template.spec.restartPolicy: Always
  template.spec.securityContext: {}
  template.spec.terminationGracePeriodSeconds: 30
  template.spec.schedulerName: default-scheduler
refused:
  - change:
      template.spec.containers: []
    errors:
      - "template.spec.containers: Required value"
---
kind: v1/ReplicationController
object:
  spec:
    selector:
      a: b
    template:
      metadata:
        labels:
          a: b
      spec:
        containers:
          - name: web
            image: nginx
defaults:
  spec.replicas: 1
  spec.template.spec.containers.0.resources: {}
  spec.template.spec.containers.0.terminationMessagePath: /dev/termination-log
  spec.template.spec.containers.0.terminationMessagePolicy: File
  spec.template.spec.containers.0.imagePullPolicy: Always
  spec.template.spec.dnsPolicy: ClusterFirst
  spec.template.spec.restartPolicy: Always
  spec.template.spec.securityContext: {}
  spec.template.spec.terminationGracePeriodSeconds: 30
  spec.template.spec.schedulerName: default-scheduler
  status:
    replicas: 0
refused:
  - change:
      spec.selector:
        a: c
    errors:
      - 'spec.template.metadata.labels: Invalid value: {"a":"b"}: `selector` does not match template `labels`'
  - change:
      spec.replicas: -1
    errors:
      - "spec.replicas: Invalid value: -1: must be greater than or equal to 0"
---
kind: v1/ResourceQuota
object:
  spec:
    hard:
      pods: "5"
defaults:
  status: {}
refused:
  - change:
      spec.hard.pods: "-1"
    errors:
      - 'spec.hard[pods]: Invalid value: "-1": must be greater than or equal to 0'
  - change:
      spec.scopes:
        - Odd
    errors:
      - 'spec.scopes: Invalid value: ["Odd"]: unsupported scope'
---
kind: v1/Secret
object:
  data:
    a: eA==
defaults:
  type: Opaque
refused:
  - change:
      type: kubernetes.io/tls
    errors:
      - "data[tls.crt]: Required value"
      - "data[tls.key]: Required value"
  - change:
      data.a/b: eA==
    errors:
      - "data[a/b]: Invalid value: \"a/b\": a valid config key must consist of alphanumeric characters, '-', '_' or '.' (e.g. 'key.name',  or 'KEY_NAME',  or 'key-name', regex used for validation is '[-._a-zA-Z0-9]+')"
---
kind: v1/Service
object:
  spec:
    selector:
      a: b
    ports:
      - port: 80
defaults:
  spec.ports.0.protocol: TCP
  spec.ports.0.targetPort: 80
  spec.type: ClusterIP
  spec.sessionAffinity: None
  spec.internalTrafficPolicy: Cluster
  status:
    loadBalancer: {}
refused:
  - change:
      spec.ports: []
    errors:
      - "spec.ports: Required value"
  - change:
      spec.ports.0.port: 0
    errors:
      - "spec.ports[0].port: Invalid value: 0: must be between 1 and 65535, inclusive"
      - "spec.ports[0].targetPort: Invalid value: 0: must be between 1 and 65535, inclusive"
  - change:
      spec.type: Odd
    errors:
      - 'spec.type: Unsupported value: "Odd": supported values: "ClusterIP", "ExternalName", "LoadBalancer", "NodePort"'
  - change:
      spec.ports:
        - port: 80
        - port: 81
    errors:
      - "spec.ports[0].name: Required value"
      - "spec.ports[1].name: Required value"
  - change:
      spec.type: ExternalName
    errors:
      - "spec.externalName: Required value"
---
kind: v1/ServiceAccount
object: {}
defaults: {}
refused: []
---
kind: admissionregistration.k8s.io/v1/ValidatingWebhookConfiguration
object:
  webhooks:
    - name: a.b.c
      clientConfig:
        url: https://a.b/c
      sideEffects: None
      admissionReviewVersions:
        - v1
      rules:
        - operations:
            - CREATE
          apiGroups:
            - ""
          apiVersions:
            - v1
          resources:
            - pods
defaults:
  webhooks.0.rules.0.scope: "*"
  webhooks.0.failurePolicy: Fail
  webhooks.0.matchPolicy: Equivalent
  webhooks.0.namespaceSelector: {}
  webhooks.0.objectSelector: {}
  webhooks.0.timeoutSeconds: 10
refused:
  - change:
      webhooks.0.name: a
    errors:
      - 'webhooks[0].name: Invalid value: "a": should be a domain with at least three segments separated by dots'
  - change:
      webhooks.0.sideEffects: Some
    errors:
      - 'webhooks[0].sideEffects: Unsupported value: "Some": supported values: "None", "NoneOnDryRun"'
  - change:
      webhooks.0.clientConfig: {}
    errors:
      - "webhooks[0].clientConfig: Required value: exactly one of url or service is required"
---
kind: admissionregistration.k8s.io/v1/MutatingWebhookConfiguration
object:
  webhooks:
    - name: a.b.c
      clientConfig:
        url: https://a.b/c
      sideEffects: None
      admissionReviewVersions:
        - v1
      rules:
        - operations:
            - CREATE
          apiGroups:
            - ""
          apiVersions:
            - v1
          resources:
            - pods
defaults:
  webhooks.0.rules.0.scope: "*"
  webhooks.0.failurePolicy: Fail
  webhooks.0.matchPolicy: Equivalent
  webhooks.0.namespaceSelector: {}
  webhooks.0.objectSelector: {}
  webhooks.0.timeoutSeconds: 10
  webhooks.0.reinvocationPolicy: Never
refused:
  - change:
      webhooks.0.reinvocationPolicy: Odd
    errors:
      - 'webhooks[0].reinvocationPolicy: Unsupported value: "Odd": supported values: "IfNeeded", "Never"'
---
kind: admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy
object:
  spec:
    matchConstraints:
      resourceRules:
        - operations:
            - CREATE
          apiGroups:
            - ""
          apiVersions:
            - v1
          resources:
            - pods
    validations:
      - expression: object.metadata.name != "x"
defaults:
  spec.matchConstraints.resourceRules.0.scope: "*"
  spec.matchConstraints.matchPolicy: Equivalent
  spec.matchConstraints.namespaceSelector: {}
  spec.matchConstraints.objectSelector: {}
  spec.failurePolicy: Fail
  status: {}
refused:
  - change:
      spec.validations.0.expression: object.
    errors:
      - |-
        spec.validations[0].expression: Invalid value: "object.": compilation failed: ERROR: <input>:1:8: Syntax error: no viable alternative at input '.'
         | object.
         | .......^
  - change:
      spec.validations: []
    errors:
      - "spec.validations: Required value: validations or auditAnnotations must contain at least one item"
      - "spec.auditAnnotations: Required value: validations or auditAnnotations must contain at least one item"
---
kind: admissionregistration.k8s.io/v1/ValidatingAdmissionPolicyBinding
object:
  spec:
    policyName: p
    validationActions:
      - Deny
defaults: {}
refused:
  - change:
      spec.validationActions: []
    errors:
      - "spec.validationActions: Required value: at least one validation action is required"
  - change:
      spec.policyName: ""
    errors:
      - "spec.policyName: Required value"
---
kind: admissionregistration.k8s.io/v1/MutatingAdmissionPolicy
object:
  spec:
    reinvocationPolicy: Never
    matchConstraints:
      resourceRules:
        - operations:
            - CREATE
          apiGroups:
            - ""
          apiVersions:
            - v1
          resources:
            - pods
    mutations:
      - patchType: ApplyConfiguration
        applyConfiguration:
          expression: Object{}
defaults:
  spec.matchConstraints.resourceRules.0.scope: "*"
  spec.matchConstraints.matchPolicy: Equivalent
  spec.matchConstraints.namespaceSelector: {}
  spec.matchConstraints.objectSelector: {}
  spec.failurePolicy: Fail
refused:
  - change:
      spec.mutations: []
    errors:
      - "spec.mutations: Required value: mutations must contain at least one item"
---
kind: admissionregistration.k8s.io/v1/MutatingAdmissionPolicyBinding
object:
  spec:
    policyName: p
defaults: {}
refused:
  - change:
      spec.policyName: ""
    errors:
      - "spec.policyName: Required value"
---
kind: apiextensions.k8s.io/v1/CustomResourceDefinition
name: things.a.b
object:
  spec:
    group: a.b
    scope: Namespaced
    names:
      plural: things
      singular: thing
      kind: Thing
      listKind: ThingList
    versions:
      - name: v1
        served: true
        storage: true
        schema:
          openAPIV3Schema:
            type: object
defaults:
  spec.conversion:
    strategy: None
  status:
    conditions: null
    acceptedNames:
      plural: ""
      kind: ""
    storedVersions:
      - v1
refused:
  - change:
      spec.versions.0.storage: false
    errors:
      - 'spec.versions: Invalid value: [{"Name":"v1","Served":true,"Storage":false,"Deprecated":false,"DeprecationWarning":null,"Schema":null,"Subresources":null,"AdditionalPrinterColumns":null,"SelectableFields":null}]: must have exactly one version marked as storage version'
      - "status.storedVersions: Invalid value: null: must have at least one stored version"
  - change:
      spec.versions.0.schema.openAPIV3Schema:
        type: odd
    errors:
      - 'spec.validation.openAPIV3Schema.type: Invalid value: "odd": must be object at the root'
      - 'spec.validation.openAPIV3Schema.type: Unsupported value: "odd": supported values: "array", "boolean", "integer", "number", "object", "string"'
  - change:
      spec.names.plural: others
    errors:
      - 'metadata.name: Invalid value: "things.a.b": must be spec.names.plural+"."+spec.group'
  - change:
      spec.scope: Odd
    errors:
      - 'spec.scope: Unsupported value: "Odd": supported values: "Cluster", "Namespaced"'
---
kind: apiregistration.k8s.io/v1/APIService
name: v1.a.b
object:
  spec:
    group: a.b
    version: v1
    groupPriorityMinimum: 100
    versionPriority: 10
    insecureSkipTLSVerify: true
    service:
      namespace: n
      name: s
defaults:
  spec.service.port: 443
  status: {}
refused:
  - change:
      spec.groupPriorityMinimum: 0
    errors:
      - "spec.groupPriorityMinimum: Invalid value: 0: must be positive and less than 20000"
  - change:
      spec.version: v2
    errors:
      - 'metadata.name: Invalid value: "v1.a.b": must be `spec.version+"."+spec.group`: "v2.a.b"'
---
kind: apps/v1/ControllerRevision
object:
  revision: 1
  data:
    a: 1
defaults: {}
refused:
  - change:
      revision: -1
    errors:
      - "revision: Invalid value: -1: must be greater than or equal to 0"
---
kind: apps/v1/DaemonSet
object:
  spec:
    selector:
      matchLabels:
        a: b
    template:
      metadata:
        labels:
          a: b
      spec:
        containers:
          - name: web
            image: nginx
defaults:
  spec.template.spec.containers.0.resources: {}
  spec.template.spec.containers.0.terminationMessagePath: /dev/termination-log
  spec.template.spec.containers.0.terminationMessagePolicy: File
  spec.template.spec.containers.0.imagePullPolicy: Always
  spec.template.spec.dnsPolicy: ClusterFirst
  spec.template.spec.restartPolicy: Always
  spec.template.spec.securityContext: {}
  spec.template.spec.terminationGracePeriodSeconds: 30
  spec.template.spec.schedulerName: default-scheduler
  spec.updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 1
      maxSurge: 0
  spec.revisionHistoryLimit: 10
  status:
    currentNumberScheduled: 0
    numberMisscheduled: 0
    desiredNumberScheduled: 0
    numberReady: 0
refused:
  - change:
      spec.selector.matchLabels:
        a: c
    errors:
      - 'spec.template.metadata.labels: Invalid value: {"a":"b"}: `selector` does not match template `labels`'
  - change:
      spec.template.spec.restartPolicy: Never
    errors:
      - 'spec.template.spec.restartPolicy: Unsupported value: "Never": supported values: "Always"'
---
kind: apps/v1/Deployment
object:
  spec:
    selector:
      matchLabels:
        a: b
    template:
      metadata:
        labels:
          a: b
      spec:
        containers:
          - name: web
            image: nginx
defaults:
  spec.template.spec.containers.0.resources: {}
  spec.template.spec.containers.0.terminationMessagePath: /dev/termination-log
  spec.template.spec.containers.0.terminationMessagePolicy: File
  spec.template.spec.containers.0.imagePullPolicy: Always
  spec.template.spec.dnsPolicy: ClusterFirst
  spec.template.spec.restartPolicy: Always
  spec.template.spec.securityContext: {}
  spec.template.spec.terminationGracePeriodSeconds: 30
  spec.template.spec.schedulerName: default-scheduler
  spec.strategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 25%
      maxSurge: 25%
  spec.replicas: 1
  spec.revisionHistoryLimit: 10
  spec.progressDeadlineSeconds: 600
  status: {}
refused:
  - change:
      spec.replicas: -1
    errors:
      - "spec.replicas: Invalid value: -1: must be greater than or equal to 0"
  - change:
      spec.selector: {}
    errors:
      - "spec.selector: Invalid value: {}: empty selector is invalid for deployment"
  - change:
      spec.strategy:
        type: RollingUpdate
        rollingUpdate:
          maxSurge: 0
          maxUnavailable: 0
    errors:
      - "spec.strategy.rollingUpdate.maxUnavailable: Invalid value: 0: may not be 0 when `maxSurge` is 0"
---
kind: apps/v1/ReplicaSet
object:
  spec:
    selector:
      matchLabels:
        a: b
    template:
      metadata:
        labels:
          a: b
      spec:
        containers:
          - name: web
            image: nginx
defaults:
  spec.template.spec.containers.0.resources: {}
  spec.template.spec.containers.0.terminationMessagePath: /dev/termination-log
  spec.template.spec.containers.0.terminationMessagePolicy: File
  spec.template.spec.containers.0.imagePullPolicy: Always
  spec.template.spec.dnsPolicy: ClusterFirst
  spec.template.spec.restartPolicy: Always
  spec.template.spec.securityContext: {}
  spec.template.spec.terminationGracePeriodSeconds: 30
  spec.template.spec.schedulerName: default-scheduler
  spec.replicas: 1
  status:
    replicas: 0
refused:
  - change:
      spec.selector.matchLabels:
        a: c
    errors:
      - 'spec.template.metadata.labels: Invalid value: {"a":"b"}: `selector` does not match template `labels`'
---
kind: apps/v1/StatefulSet
object:
  spec:
    serviceName: s
    selector:
      matchLabels:
        a: b
    template:
      metadata:
        labels:
          a: b
      spec:
        containers:
          - name: web
            image: nginx
defaults:
  spec.template.spec.containers.0.resources: {}
  spec.template.spec.containers.0.terminationMessagePath: /dev/termination-log
  spec.template.spec.containers.0.terminationMessagePolicy: File
  spec.template.spec.containers.0.imagePullPolicy: Always
  spec.template.spec.dnsPolicy: ClusterFirst
  spec.template.spec.restartPolicy: Always
  spec.template.spec.securityContext: {}
  spec.template.spec.terminationGracePeriodSeconds: 30
  spec.template.spec.schedulerName: default-scheduler
  spec.updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      partition: 0
      maxUnavailable: 1
  spec.podManagementPolicy: OrderedReady
  spec.replicas: 1
  spec.revisionHistoryLimit: 10
  spec.persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  status:
    replicas: 0
    availableReplicas: 0
refused:
  - change:
      spec.podManagementPolicy: Odd
    errors:
      - "spec.podManagementPolicy: Invalid value: \"Odd\": must be 'OrderedReady' or 'Parallel'"
  - change:
      spec.ordinals:
        start: -1
    errors:
      - "spec.ordinals.start: Invalid value: -1: must be greater than or equal to 0"
---
kind: autoscaling/v2/HorizontalPodAutoscaler
object:
  spec:
    maxReplicas: 3
    scaleTargetRef:
      apiVersion: apps/v1
      kind: Deployment
      name: web
defaults:
  spec.minReplicas: 1
  spec.metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: Utilization
          averageUtilization: 80
  status: {}
refused:
  - change:
      spec.minReplicas: 5
    errors:
      - "spec.maxReplicas: Invalid value: 3: must be greater than or equal to `minReplicas`"
  - change:
      spec.scaleTargetRef.name: ""
    errors:
      - "spec.scaleTargetRef.name: Required value"
---
kind: autoscaling/v1/HorizontalPodAutoscaler
object:
  spec:
    maxReplicas: 3
    scaleTargetRef:
      apiVersion: apps/v1
      kind: Deployment
      name: web
defaults:
  spec.minReplicas: 1
  spec.targetCPUUtilizationPercentage: 80
  status:
    currentReplicas: 0
    desiredReplicas: 0
refused:
  - change:
      spec.maxReplicas: 0
    errors:
      - "spec.maxReplicas: Required value: must be set and greater than 0"
      - "spec.maxReplicas: Invalid value: 0: must be greater than or equal to `minReplicas`"
---
kind: batch/v1/CronJob
object:
  spec:
    schedule: "*/5 * * * *"
    jobTemplate:
      spec:
        template:
          spec:
            restartPolicy: Never
            containers:
              - name: c
                image: busybox
defaults:
  spec.jobTemplate.metadata: {}
  spec.jobTemplate.spec.template.metadata: {}
  spec.jobTemplate.spec.template.spec.containers.0.resources: {}
  spec.jobTemplate.spec.template.spec.containers.0.terminationMessagePath: /dev/termination-log
  spec.jobTemplate.spec.template.spec.containers.0.terminationMessagePolicy: File
  spec.jobTemplate.spec.template.spec.containers.0.imagePullPolicy: Always
  spec.jobTemplate.spec.template.spec.dnsPolicy: ClusterFirst
  spec.jobTemplate.spec.template.spec.securityContext: {}
  spec.jobTemplate.spec.template.spec.terminationGracePeriodSeconds: 30
  spec.jobTemplate.spec.template.spec.schedulerName: default-scheduler
  spec.concurrencyPolicy: Allow
  spec.suspend: false
  spec.successfulJobsHistoryLimit: 3
  spec.failedJobsHistoryLimit: 1
  status: {}
refused:
  - change:
      spec.schedule: "* *"
    errors:
      - 'spec.schedule: Invalid value: "* *": expected exactly 5 fields, found 2: [* *]'
  - change:
      spec.timeZone: Nowhere/Else
    errors:
      - 'spec.timeZone: Invalid value: "Nowhere/Else": unknown time zone Nowhere/Else'
  - change:
      spec.jobTemplate.spec.template.spec.restartPolicy: Always
    errors:
      - 'spec.jobTemplate.spec.template.spec.restartPolicy: Required value: valid values: "OnFailure", "Never"'
---
kind: batch/v1/Job
object:
  spec:
    template:
      spec:
        restartPolicy: Never
        containers:
          - name: c
            image: busybox
defaults:
  spec.template.metadata:
    labels:
      batch.kubernetes.io/controller-uid: ""
      batch.kubernetes.io/job-name: a
      controller-uid: ""
      job-name: a
  spec.template.spec.containers.0.resources: {}
  spec.template.spec.containers.0.terminationMessagePath: /dev/termination-log
  spec.template.spec.containers.0.terminationMessagePolicy: File
  spec.template.spec.containers.0.imagePullPolicy: Always
  spec.template.spec.dnsPolicy: ClusterFirst
  spec.template.spec.securityContext: {}
  spec.template.spec.terminationGracePeriodSeconds: 30
  spec.template.spec.schedulerName: default-scheduler
  spec.completions: 1
  spec.parallelism: 1
  spec.backoffLimit: 6
  spec.completionMode: NonIndexed
  spec.suspend: false
  spec.manualSelector: false
  spec.podReplacementPolicy: TerminatingOrFailed
  spec.selector:
    matchLabels:
      batch.kubernetes.io/controller-uid: ""
  status: {}
refused:
  - change:
      spec.completions: -1
    errors:
      - "spec.completions: Invalid value: -1: must be greater than or equal to 0"
  - change:
      spec.backoffLimit: -1
    errors:
      - "spec.backoffLimit: Invalid value: -1: must be greater than or equal to 0"
---
kind: certificates.k8s.io/v1/CertificateSigningRequest
object:
  spec:
    request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIRk1HNENBUUF3RERFS01BZ0dBMVVFQXd3QllUQlpNQk1HQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQQpCTjNNK29QVm5HTFhXYUlaRTZVMVJmL2tmMlVZWGZYYzlIOTBlS2Y4bjBsbTlNY251RmpEU3pEbTB0MUpSTzBuCmRWZ0xUcnhSeEVUWXpTYk9SZk5IZFVhZ0FEQUtCZ2dxaGtqT1BRUURBZ05IQURCRUFpQWd4SjFBdGs3dkhQL2gKVGlmWFhPNXh4bmdGM0lzeDJ5cWtPbnVCcE96WGF3SWdRZXRwaERLei9pNDhOUDA4czFXWkpFM09NSHVTOTJpMQordXdiY0NoejFXdz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==
    signerName: a.b/c
    usages:
      - client auth
defaults:
  status: {}
refused:
  - change:
      spec.signerName: c
    errors:
      - "spec.signerName: Invalid value: \"c\": must be a fully qualified domain and path of the form 'example.com/signer-name'"
  - change:
      spec.usages: []
    errors:
      - "spec.usages: Required value"
---
kind: certificates.k8s.io/v1beta1/ClusterTrustBundle
object:
  spec:
    trustBundle: x
defaults: {}
refused: []
---
kind: certificates.k8s.io/v1beta1/PodCertificateRequest
object:
  spec:
    signerName: a.b/c
    podName: p
    podUID: u
    serviceAccountName: s
    serviceAccountUID: u
    nodeName: n
    nodeUID: u
defaults:
  spec.maxExpirationSeconds: 86400
  status: {}
refused: []
---
kind: coordination.k8s.io/v1/Lease
object:
  spec:
    holderIdentity: me
    leaseDurationSeconds: 15
defaults: {}
refused:
  - change:
      spec.leaseDurationSeconds: 0
    errors:
      - "spec.leaseDurationSeconds: Invalid value: 0: must be greater than 0"
  - change:
      spec.leaseTransitions: -1
    errors:
      - "spec.leaseTransitions: Invalid value: -1: must be greater than or equal to 0"
---
kind: coordination.k8s.io/v1beta1/LeaseCandidate
object:
  spec:
    leaseName: l
    strategy: OldestEmulationVersion
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
defaults: {}
refused:
  - change:
      spec.binaryVersion: odd
    errors:
      - 'spec.binaryVersion: Invalid value: "odd": must be a valid semantic version'
      - 'spec.binaryVersion: Invalid value: "odd": must be greater than or equal to `emulationVersion`'
---
kind: discovery.k8s.io/v1/EndpointSlice
object:
  addressType: IPv4
  endpoints:
    - addresses:
        - 10.0.0.1
  ports:
    - name: http
      port: 80
defaults:
  endpoints.0.conditions: {}
  ports.0.protocol: TCP
refused:
  - change:
      addressType: Odd
    errors:
      - 'addressType: Unsupported value: "Odd": supported values: "FQDN", "IPv4", "IPv6"'
  - change:
      endpoints.0.addresses: []
    errors:
      - "endpoints[0].addresses: Required value: must contain at least 1 address"
  - change:
      endpoints.0.addresses:
        - ::1
    errors:
      - 'endpoints[0].addresses: Invalid value: "::1": must be an IPv4 address'
      - 'endpoints[0].addresses[0]: Invalid value: "::1": may not be in the loopback range (127.0.0.0/8, ::1/128)'
---
kind: flowcontrol.apiserver.k8s.io/v1/FlowSchema
object:
  spec:
    priorityLevelConfiguration:
      name: workload-low
defaults:
  spec.matchingPrecedence: 1000
  status: {}
refused:
  - change:
      spec.matchingPrecedence: 20000
    errors:
      - "spec.matchingPrecedence: Invalid value: 20000: must not be greater than 10000"
  - change:
      spec.priorityLevelConfiguration.name: ""
    errors:
      - "spec.priorityLevelConfiguration.name: Required value: must reference a priority level"
---
kind: flowcontrol.apiserver.k8s.io/v1/PriorityLevelConfiguration
object:
  spec:
    type: Limited
    limited:
      limitResponse:
        type: Reject
defaults:
  spec.limited.nominalConcurrencyShares: 30
  spec.limited.lendablePercent: 0
  status: {}
refused:
  - change:
      spec.type: Odd
    errors:
      - 'spec.type: Unsupported value: "Odd": supported values: "Exempt", "Limited"'
  - change:
      spec.limited: null
    errors:
      - "spec.limited: Required value: must not be empty when type is Limited"
---
kind: networking.k8s.io/v1/IPAddress
name: 10.0.0.1
object:
  spec:
    parentRef:
      resource: services
      name: s
      namespace: n
defaults: {}
refused:
  - change:
      spec.parentRef: null
    errors:
      - "spec.parentRef: Required value"
---
kind: networking.k8s.io/v1/Ingress
object:
  spec:
    rules:
      - host: a.b
        http:
          paths:
            - path: /
              pathType: Prefix
              backend:
                service:
                  name: s
                  port:
                    number: 80
defaults:
  status:
    loadBalancer: {}
refused:
  - change:
      spec.rules.0.http.paths.0.pathType: Odd
    errors:
      - 'spec.rules[0].http.paths[0].pathType: Unsupported value: "Odd": supported values: "Exact", "ImplementationSpecific", "Prefix"'
  - change:
      spec.rules.0.http.paths.0.path: a
    errors:
      - 'spec.rules[0].http.paths[0].path: Invalid value: "a": must be an absolute path'
  - change:
      spec.rules.0.host: 10.0.0.1
    errors:
      - 'spec.rules[0].host: Invalid value: "10.0.0.1": must be a DNS name, not an IP address'
  - change:
      spec.rules: []
    errors:
      - "spec: Invalid value: []: either `defaultBackend` or `rules` must be specified"
---
kind: networking.k8s.io/v1/IngressClass
object:
  spec:
    controller: a.b/c
defaults: {}
refused:
  - change:
      spec.controller: c
    errors:
      - 'spec.controller: Invalid value: "c": must be a domain-prefixed path (such as "acme.io/foo")'
---
kind: networking.k8s.io/v1/NetworkPolicy
object:
  spec:
    podSelector: {}
    ingress:
      - from:
          - ipBlock:
              cidr: 10.0.0.0/8
defaults:
  spec.policyTypes:
    - Ingress
refused:
  - change:
      spec.ingress.0.from.0.ipBlock.cidr: 10.0.0.0
    errors:
      - 'spec.ingress[0].from[0].ipBlock.cidr: Invalid value: "10.0.0.0": must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)'
  - change:
      spec.policyTypes:
        - Odd
    errors:
      - 'spec.policyTypes[0]: Unsupported value: "Odd": supported values: "Ingress", "Egress"'
---
kind: networking.k8s.io/v1/ServiceCIDR
object:
  spec:
    cidrs:
      - 10.97.0.0/16
defaults:
  status: {}
refused:
  - change:
      spec.cidrs:
        - 10.97.0.1/16
    errors:
      - 'spec.cidrs[0]: Invalid value: "10.97.0.1/16": must not have bits set beyond the prefix length'
---
kind: node.k8s.io/v1/RuntimeClass
object:
  handler: runc
defaults: {}
refused:
  - change:
      handler: RunC
    errors:
      - "handler: Invalid value: \"RunC\": a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')"
---
kind: policy/v1/PodDisruptionBudget
object:
  spec:
    minAvailable: 1
    selector:
      matchLabels:
        a: b
defaults:
  status:
    disruptionsAllowed: 0
    currentHealthy: 0
    desiredHealthy: 0
    expectedPods: 0
refused:
  - change:
      spec.maxUnavailable: 1
    errors:
      - 'spec: Invalid value: {"MinAvailable":1,"Selector":{"matchLabels":{"a":"b"}},"MaxUnavailable":1,"UnhealthyPodEvictionPolicy":null}: minAvailable and maxUnavailable cannot be both set'
  - change:
      spec.minAvailable: 200%
    errors:
      - 'spec.minAvailable: Invalid value: "200%": must not be greater than 100%'
---
kind: rbac.authorization.k8s.io/v1/ClusterRole
object:
  rules:
    - apiGroups:
        - ""
      resources:
        - pods
      verbs:
        - get
defaults: {}
refused:
  - change:
      rules.0.verbs: []
    errors:
      - "rules[0].verbs: Required value: verbs must contain at least one value"
---
kind: rbac.authorization.k8s.io/v1/ClusterRoleBinding
object:
  roleRef:
    apiGroup: rbac.authorization.k8s.io
    kind: ClusterRole
    name: r
  subjects:
    - kind: User
      name: u
defaults:
  subjects.0.apiGroup: rbac.authorization.k8s.io
refused:
  - change:
      roleRef.kind: Role
    errors:
      - 'roleRef.kind: Unsupported value: "Role": supported values: "ClusterRole"'
---
kind: rbac.authorization.k8s.io/v1/Role
object:
  rules:
    - apiGroups:
        - ""
      resources:
        - pods
      verbs:
        - get
defaults: {}
refused:
  - change:
      rules.0.nonResourceURLs:
        - /a
    errors:
      - 'rules[0].nonResourceURLs: Invalid value: ["/a"]: namespaced rules cannot apply to non-resource URLs'
      - 'rules[0].nonResourceURLs: Invalid value: ["/a"]: rules cannot apply to both regular resources and non-resource URLs'
---
kind: rbac.authorization.k8s.io/v1/RoleBinding
object:
  roleRef:
    apiGroup: rbac.authorization.k8s.io
    kind: Role
    name: r
  subjects:
    - kind: ServiceAccount
      name: s
      namespace: n
defaults: {}
refused:
  - change:
      subjects.0.name: Bad_Name
    errors:
      - "subjects[0].name: Invalid value: \"Bad_Name\": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')"
  - change:
      subjects.0.kind: Odd
    errors:
      - 'subjects[0].kind: Unsupported value: "Odd": supported values: "ServiceAccount", "User", "Group"'
---
kind: resource.k8s.io/v1/DeviceClass
object:
  spec:
    selectors:
      - cel:
          expression: device.driver == "d"
defaults: {}
refused:
  - change:
      spec.selectors.0.cel.expression: device.
    errors:
      - |-
        spec.selectors[0].cel.expression: Invalid value: "device.": compilation failed: ERROR: <input>:1:8: Syntax error: no viable alternative at input '.'
         | device.
         | .......^
---
kind: resource.k8s.io/v1beta2/DeviceTaintRule
object:
  spec:
    taint:
      key: a
      effect: NoSchedule
defaults:
  status: {}
refused:
  - change:
      spec.taint.effect: Odd
    errors:
      - 'spec.taint.effect: Unsupported value: "Odd": supported values: "NoExecute", "NoSchedule", "None"'
---
kind: resource.k8s.io/v1/ResourceClaim
object:
  spec:
    devices:
      requests:
        - name: r
          exactly:
            deviceClassName: c
defaults:
  spec.devices.requests.0.exactly.allocationMode: ExactCount
  spec.devices.requests.0.exactly.count: 1
  status: {}
refused:
  - change:
      spec.devices.requests.0.exactly: null
    errors:
      - "spec.devices.requests[0]: Required value: exactly one of `exactly` or `firstAvailable` is required"
---
kind: resource.k8s.io/v1/ResourceClaimTemplate
object:
  spec:
    spec:
      devices:
        requests:
          - name: r
            exactly:
              deviceClassName: c
defaults:
  spec.metadata: {}
  spec.spec.devices.requests.0.exactly.allocationMode: ExactCount
  spec.spec.devices.requests.0.exactly.count: 1
refused:
  - change:
      spec.spec.devices.requests.0.name: R
    errors:
      - "spec.spec.devices.requests[0].name: Invalid value: \"R\": a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')"
---
kind: resource.k8s.io/v1/ResourceSlice
object:
  spec:
    driver: d
    nodeName: n
    pool:
      name: p
      resourceSliceCount: 1
    devices:
      - name: a
defaults:
  spec.pool.generation: 0
refused:
  - change:
      spec.pool.resourceSliceCount: 0
    errors:
      - "spec.pool.resourceSliceCount: Invalid value: 0: must be greater than zero"
  - change:
      spec.allNodes: true
    errors:
      - 'spec: Invalid value: "{`nodeName`, `allNodes`}": exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required, but multiple fields are set'
---
kind: scheduling.k8s.io/v1/PriorityClass
object:
  value: 100
defaults:
  preemptionPolicy: PreemptLowerPriority
refused:
  - change:
      value: 2000000000
    errors:
      - "value: Forbidden: maximum allowed value of a user defined priority is 1000000000"
---
kind: storage.k8s.io/v1/CSIDriver
object:
  spec: {}
defaults:
  spec.attachRequired: true
  spec.podInfoOnMount: false
  spec.preventPodSchedulingIfMissing: false
  spec.storageCapacity: false
  spec.fsGroupPolicy: ReadWriteOnceWithFSType
  spec.volumeLifecycleModes:
    - Persistent
  spec.requiresRepublish: false
  spec.seLinuxMount: false
refused:
  - change:
      spec.volumeLifecycleModes:
        - Odd
    errors:
      - 'spec.volumeLifecycleModes: Unsupported value: "Odd": supported values: "Persistent", "Ephemeral"'
---
kind: storage.k8s.io/v1/CSINode
object:
  spec:
    drivers:
      - name: d
        nodeID: n
defaults: {}
refused:
  - change:
      spec.drivers.0.nodeID: ""
    errors:
      - "spec.drivers[0].nodeID: Required value"
---
kind: storage.k8s.io/v1/CSIStorageCapacity
object:
  storageClassName: s
  capacity: 1Gi
defaults: {}
refused:
  - change:
      storageClassName: ""
    errors:
      - "storageClassName: Invalid value: \"\": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')"
---
kind: storage.k8s.io/v1/StorageClass
object:
  provisioner: a.b/c
defaults:
  reclaimPolicy: Delete
  volumeBindingMode: Immediate
refused:
  - change:
      provisioner: ""
    errors:
      - "provisioner: Required value"
  - change:
      volumeBindingMode: Odd
    errors:
      - 'volumeBindingMode: Unsupported value: "Odd": supported values: "Immediate", "WaitForFirstConsumer"'
---
kind: storage.k8s.io/v1/VolumeAttachment
object:
  spec:
    attacher: a
    nodeName: n
    source:
      persistentVolumeName: v
defaults:
  status:
    attached: false
refused:
  - change:
      spec.source: {}
    errors:
      - "spec.source: Required value: must specify exactly one of inlineVolumeSpec and persistentVolumeName"
---
kind: storage.k8s.io/v1/VolumeAttributesClass
object:
  driverName: d
  parameters:
    a: b
defaults: {}
refused:
  - change:
      driverName: ""
    errors:
      - "driverName: Required value"
---
kind: storagemigration.k8s.io/v1beta1/StorageVersionMigration
object:
  spec:
    resource:
      group: apps
      resource: deployments
defaults:
  status: {}
refused:
  - change:
      spec.resource.resource: ""
    errors:
      - "spec.resource.resource: Required value: resource is required to be set"
