# VerticalPodAutoscalers: kubectl apply -f deploy/add-ons/vpa.yaml
#
# One process runs the recommender, the updater and the admission controller. It uses the object names of upstream's
# admission controller, so applying upstream's manifests later replaces it.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: verticalpodautoscalers.autoscaling.k8s.io
  annotations:
    api-approved.kubernetes.io: https://github.com/kubernetes/kubernetes/pull/63797
spec:
  group: autoscaling.k8s.io
  scope: Namespaced
  names:
    kind: VerticalPodAutoscaler
    listKind: VerticalPodAutoscalerList
    plural: verticalpodautoscalers
    singular: verticalpodautoscaler
    shortNames: [vpa]
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - { name: Mode, type: string, jsonPath: .spec.updatePolicy.updateMode }
        - name: CPU
          type: string
          jsonPath: .status.recommendation.containerRecommendations[0].target.cpu
        - name: Mem
          type: string
          jsonPath: .status.recommendation.containerRecommendations[0].target.memory
        - name: Provided
          type: string
          jsonPath: .status.conditions[?(@.type=='RecommendationProvided')].status
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
        - { name: MinReplicas, type: integer, priority: 1, jsonPath: .spec.updatePolicy.minReplicas }
        - { name: OOMSeconds, type: integer, priority: 1, jsonPath: .spec.updatePolicy.evictAfterOOMSeconds }
      schema:
        openAPIV3Schema:
          description: Recommends requests for the pods of a workload by what they use, and applies them.
          type: object
          required: [spec]
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec:
              description: What to scale, and how.
              type: object
              required: [targetRef]
              properties:
                targetRef:
                  description: The workload whose pods are scaled, such as a Deployment or a StatefulSet.
                  type: object
                  x-kubernetes-map-type: atomic
                  required: [kind, name]
                  properties:
                    apiVersion: { type: string, description: API version of the workload. }
                    kind: { type: string, description: Kind of the workload. }
                    name: { type: string, description: Name of the workload. }
                updatePolicy:
                  description: How recommendations reach the pods.
                  type: object
                  properties:
                    updateMode:
                      description: >-
                        Off only recommends. Initial applies to new pods. Recreate, the default, also replaces running
                        ones. InPlaceOrRecreate changes running pods, and replaces those that cannot be changed. Auto
                        means Recreate.
                      type: string
                      enum: ['Off', Initial, Recreate, InPlaceOrRecreate, InPlace, Auto]
                    minReplicas:
                      description: The number of living pods from which on one may be replaced; 2 when absent.
                      type: integer
                      format: int32
                    evictAfterOOMSeconds:
                      description: A container that runs out of memory sooner than this after its start needs more.
                      type: integer
                      format: int32
                      minimum: 1
                    evictionRequirements:
                      description: Running pods are replaced only when each of these is true.
                      type: array
                      items:
                        type: object
                        required: [changeRequirement, resources]
                        properties:
                          changeRequirement:
                            description: Which way one of the resources must change.
                            type: string
                            enum: [TargetHigherThanRequests, TargetLowerThanRequests]
                          resources:
                            description: cpu, memory, or both.
                            type: array
                            items: { type: string }
                resourcePolicy:
                  description: Limits to what is recommended.
                  type: object
                  properties:
                    containerPolicies:
                      description: One policy for each container.
                      type: array
                      items:
                        type: object
                        properties:
                          containerName:
                            description: Name of a container, or * for those without a policy of their own.
                            type: string
                          mode:
                            description: Off leaves the container as it is.
                            type: string
                            enum: [Auto, 'Off']
                          minAllowed:
                            description: The least that is recommended.
                            type: object
                            additionalProperties: &quantity
                              anyOf: [{ type: integer }, { type: string }]
                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                              x-kubernetes-int-or-string: true
                          maxAllowed:
                            description: The most that is recommended.
                            type: object
                            additionalProperties: *quantity
                          controlledResources:
                            description: Which resources are scaled; cpu and memory when absent.
                            type: array
                            items: { type: string }
                          controlledValues:
                            description: Whether limits keep their ratio to requests, or stay as they are.
                            type: string
                            enum: [RequestsAndLimits, RequestsOnly]
                          oomBumpUpRatio: *quantity
                          oomMinBumpUp: *quantity
                          memoryAggregationIntervalSeconds:
                            description: The time in which one peak of a pod's memory counts; a day when absent.
                            type: integer
                            format: int32
                            minimum: 1
                          memoryAggregationIntervalCount:
                            description: The number of intervals after which an unused history is forgotten.
                            type: integer
                            format: int64
                            minimum: 1
                          startupBoost: &boost
                            description: More processor time while a pod starts. Not supported.
                            type: object
                            properties:
                              cpu:
                                type: object
                                required: [type]
                                properties:
                                  type: { type: string, enum: [Factor, Quantity] }
                                  factor: { type: integer, format: int32 }
                                  quantity: *quantity
                                  durationSeconds: { type: integer, format: int32 }
                                x-kubernetes-validations:
                                  - rule: (self.type == 'Factor') == has(self.factor)
                                    message: factor is required when type is Factor and forbidden otherwise
                                  - rule: (self.type == 'Quantity') == has(self.quantity)
                                    message: quantity is required when type is Quantity and forbidden otherwise
                startupBoost: *boost
                recommenders:
                  description: The recommender to use, at most one; the one of this manifest when empty.
                  type: array
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: { type: string, description: Name of a recommender. }
            status:
              description: What is recommended at present.
              type: object
              properties:
                observedGeneration: { type: integer, format: int64, minimum: 0 }
                conditions:
                  description: Whether there is a recommendation, and why not.
                  type: array
                  items:
                    type: object
                    required: [status, type]
                    properties:
                      type: { type: string }
                      status: { type: string }
                      lastTransitionTime: { type: string, format: date-time }
                      observedGeneration: { type: integer, format: int64, minimum: 0 }
                      reason: { type: string }
                      message: { type: string }
                recommendation:
                  description: Requests for each container.
                  type: object
                  properties:
                    containerRecommendations:
                      type: array
                      items:
                        type: object
                        required: [target]
                        properties:
                          containerName: { type: string }
                          target:
                            description: What to request.
                            type: object
                            additionalProperties: *quantity
                          lowerBound:
                            description: A pod that requests less is replaced.
                            type: object
                            additionalProperties: *quantity
                          upperBound:
                            description: A pod that requests more is replaced.
                            type: object
                            additionalProperties: *quantity
                          uncappedTarget:
                            description: What the target would be without minAllowed and maxAllowed.
                            type: object
                            additionalProperties: *quantity
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: verticalpodautoscalercheckpoints.autoscaling.k8s.io
  annotations:
    api-approved.kubernetes.io: https://github.com/kubernetes/kubernetes/pull/63797
spec:
  group: autoscaling.k8s.io
  scope: Namespaced
  names:
    kind: VerticalPodAutoscalerCheckpoint
    listKind: VerticalPodAutoscalerCheckpointList
    plural: verticalpodautoscalercheckpoints
    singular: verticalpodautoscalercheckpoint
    shortNames: [vpacheckpoint]
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          description: The history of a container's use, from which the recommender goes on after a restart.
          type: object
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec:
              type: object
              properties:
                containerName: { type: string, description: Name of the container. }
                vpaObjectName: { type: string, description: Name of the VerticalPodAutoscaler. }
            status:
              type: object
              properties:
                version: { type: string, description: Version of the format. }
                firstSampleStart: &time { type: string, format: date-time, nullable: true }
                lastSampleStart: *time
                lastUpdateTime: *time
                totalSamplesCount: { type: integer }
                cpuHistogram: &histogram
                  description: How much was used for how long.
                  type: object
                  properties:
                    bucketWeights:
                      description: Weights by the number of the bucket; the largest is 10000.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    referenceTimestamp: *time
                    totalWeight: { type: number, description: The sum of the real weights. }
                memoryHistogram: *histogram
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: vpa-admission-controller
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: system:vpa-admission-controller
rules:
  - { apiGroups: [''], resources: [pods, limitranges], verbs: [get, list, watch] }
  - { apiGroups: [''], resources: [replicationcontrollers], verbs: [get] }
  - { apiGroups: [apps], resources: [deployments, statefulsets, daemonsets, replicasets], verbs: [get] }
  - { apiGroups: [batch], resources: [jobs, cronjobs], verbs: [get] }
  - { apiGroups: [metrics.k8s.io], resources: [pods], verbs: [get, list] }
  - { apiGroups: [autoscaling.k8s.io], resources: [verticalpodautoscalers], verbs: [get, list, watch] }
  - { apiGroups: [autoscaling.k8s.io], resources: [verticalpodautoscalers/status], verbs: [patch] }
  - apiGroups: [autoscaling.k8s.io]
    resources: [verticalpodautoscalercheckpoints]
    verbs: [get, list, create, patch]
  - { apiGroups: [''], resources: [pods/eviction], verbs: [create] }
  - { apiGroups: [''], resources: [pods/resize], verbs: [patch] }
  - { apiGroups: [''], resources: [events], verbs: [create, patch] }
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    verbs: [get, list, watch]
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: [vpa-webhook-config]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: system:vpa-admission-controller
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:vpa-admission-controller
subjects:
  - kind: ServiceAccount
    name: vpa-admission-controller
    namespace: kube-system
---
apiVersion: v1
kind: Service
metadata:
  name: vpa-webhook
  namespace: kube-system
spec:
  selector:
    app: vpa-admission-controller
  ports:
    - port: 443
      targetPort: 8000
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: vpa-admission-controller
  namespace: kube-system
  labels:
    app: vpa-admission-controller
spec:
  replicas: 1
  # Each process creates and registers its own certificate, so two would keep overwriting each other's.
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app: vpa-admission-controller
  template:
    metadata:
      labels:
        app: vpa-admission-controller
    spec:
      serviceAccountName: vpa-admission-controller
      nodeSelector:
        kubernetes.io/os: linux
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: admission-controller
          image: docker.io/library/coxswain:current
          imagePullPolicy: IfNotPresent
          command: [coxswain, vpa]
          ports:
            - containerPort: 8000
          startupProbe:
            httpGet: { path: /readyz, port: 8000, scheme: HTTPS }
            periodSeconds: 1
            failureThreshold: 600
          readinessProbe:
            httpGet: { path: /readyz, port: 8000, scheme: HTTPS }
          livenessProbe:
            httpGet: { path: /livez, port: 8000, scheme: HTTPS }
            initialDelaySeconds: 30
          resources:
            requests:
              cpu: 20m
              memory: 60Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
            readOnlyRootFilesystem: true
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: vpa-webhook-config
webhooks:
  # The controller adds its certificate. Until then, or if it does not respond, pods are admitted unchanged.
  - name: vpa.k8s.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Ignore
    timeoutSeconds: 5
    clientConfig:
      service:
        namespace: kube-system
        name: vpa-webhook
    rules:
      - apiGroups: ['']
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
        scope: '*'
      - apiGroups: [autoscaling.k8s.io]
        apiVersions: ['*']
        operations: [CREATE, UPDATE]
        resources: [verticalpodautoscalers]
        scope: '*'
