# One difference for each entry of known-differences.ts. They are written for ../../known-differences.test.ts, and are
# not recordings. Objects and steps have only the parts that the entry needs.
- signature: EndpointSlice other endpoints.zone
  detail: 'EndpointSlice/web-*: upstream "NS-z0", Coxswain "NS-z2"'
  steps: [{do: patch, kind: Node, body: {metadata: {labels: {topology.kubernetes.io/zone: $ns-z2}}}}]
- signature: Namespace other status.conditions.NamespaceContentRemaining.reason
  detail: 'Namespace/NS: upstream "ContentRemoved", Coxswain "SomeResourcesRemain"'
  steps: [{terminationGracePeriodSeconds: 30}]
- signature: DaemonSet other status.numberReady
  detail: 'DaemonSet/web: upstream 1, Coxswain 0'
  steps: [{do: create, kind: Node}, {taints: [{key: a, effect: NoSchedule}]}]
- signature: Pod other spec.nodeName
  detail: 'Pod/web-*: upstream "NS-rank0", Coxswain "NS-rank1"'
  steps: [{do: patch, kind: DaemonSet, target: web, body: {spec: {template: {}}}}]
- signature: HorizontalPodAutoscaler extra status.lastScaleTime
  detail: 'HorizontalPodAutoscaler/twin: upstream nothing, Coxswain "TIME"'
  steps: [{name: twin}, {do: patch, kind: Deployment}]
- signature: PodDisruptionBudget other status.currentHealthy
  detail: 'PodDisruptionBudget/web: upstream 3, Coxswain 2'
  steps: [{do: patch, kind: Pod, body: {metadata: {labels: {app: other}}}}]
- signature: CronJob other status.lastScheduleTime
  detail: 'CronJob/web: upstream "2020-01-01T00:00:00Z", Coxswain "2021-01-01T00:00:00Z"'
  steps: [{lastScheduleTime: earlier}, {lastScheduleTime: earlier}]
- signature: Service missing spec.internalTrafficPolicy
  detail: 'Service/web: upstream "Cluster", Coxswain nothing'
  steps: [{type: ExternalName}]
- signature: Pod other status.conditions.PodScheduled.message
  detail: 'Pod/p0: upstream "a claim constraint would not be satisfied", Coxswain "0/N nodes are available: ."'
  steps: [{allocationMode: All}]
- signature: event missing Pod FailedScheduling
  detail: 'Pod/p0: Warning default-scheduler: a claim constraint would not be satisfied'
  steps: [{allocationMode: All}]
- signature: event missing Pod FailedScheduling
  detail: 'Pod/p0: Warning default-scheduler: running PreFilter plugin "VolumeBinding": error getting PVC'
- signature: event missing Pod FailedScheduling
  detail: 'Pod/p0: Warning default-scheduler: skip schedule deleting pod: NS/p0'
- signature: event missing Service FailedToUpdateEndpointSlices
  detail: 'Service/web: Warning endpoint-slice-controller: Node NS-n0 Not Found'
- signature: Deployment other status.conditions.Progressing.reason
  detail: 'Deployment/web: upstream "NewReplicaSetCreated", Coxswain "ReplicaSetUpdated"'
- signature: Job extra status.active
  detail: 'Job/web: upstream nothing, Coxswain 1'
  steps: [{parallelism: 3}, {do: delete, kind: Pod}, {do: delete, kind: Pod}]
- signature: Pod missing status.conditions.DisruptionTarget
  detail: 'Pod/p0: upstream {"observedGeneration":2,"reason":"PreemptionByScheduler"}, Coxswain nothing'
- signature: answer to create Pod
  detail: 'upstream 403 pods "p0" is forbidden: failed quota: a:, Coxswain 403 pods "p0" is forbidden: failed quota: b:'
- signature: ResourceClaim extra
  detail: 'ResourceClaim/p0-gpu-*: {"metadata":{"generateName":"p0-gpu-"}}'
  steps: [{do: delete, kind: ResourceClaim}]
- signature: never settles
  detail: The views have seen 900 changes upstream, and 40 in Coxswain.
  steps: [{resourceClaimName: shared}, {resourceClaimName: shared}, {phase: Failed}]
- signature: ConfigMap other metadata.ownerReferences
  detail: >-
    ConfigMap/c: upstream [{"apiVersion":"v1","name":"a","uid":"UID"},{"apiVersion":"v1","name":"b","uid":"UID"}],
    Coxswain [{"apiVersion":"v1","name":"b","uid":"UID"}]
  steps: [{do: delete, target: root, options: {propagationPolicy: Foreground}}]
- signature: PodDisruptionBudget other status.expectedPods
  detail: 'PodDisruptionBudget/web: upstream 2, Coxswain 3'
  steps: [{body: {spec: {replicas: 3}}}]
- signature: PersistentVolumeClaim missing metadata.ownerReferences
  detail: 'PersistentVolumeClaim/data-web-1: upstream [{"apiVersion":"v1","kind":"Pod","uid":"UID"}], Coxswain nothing'
  steps: [{body: {spec: {replicas: 3}}}]
- signature: event extra Pod SuccessfulAttachVolume
  detail: 'Pod/p1: Normal attachdetach-controller: AttachVolume.Attach succeeded for volume "NS-v0"'
  steps: [{claimName: c0}, {claimName: c0}]
- signature: VolumeAttachment missing
  detail: 'VolumeAttachment/NS-v0@NS-n0: {"status":{"attached":false}}'
  steps: [{do: delete, kind: Pod}]
- signature: event extra Pod FailedAttachVolume
  detail: 'Pod/p1: Warning attachdetach-controller: Multi-Attach error for volume "v" Volume is already used by pod(s) p0'
  steps: [{do: create, kind: Pod, name: p0}]
- signature: event extra PersistentVolumeClaim VolumeMismatch
  detail: 'PersistentVolumeClaim/c0: Warning persistentvolume-controller: the volume is marked for deletion'
- signature: Endpoints missing subsets
  detail: 'Endpoints/web: upstream [{"notReadyAddresses":[{"targetRef":{"name":"p0"}}]}], Coxswain nothing'
  steps: [{isReady: false}, {phase: Failed}]
- signature: ResourceQuota other status.used.pods
  detail: 'ResourceQuota/a: upstream "2", Coxswain "1"'
  steps: [{do: create, kind: Pod, name: p0}, {do: create, kind: Pod, name: p0}, {do: patch, kind: Pod}]
- signature: event missing ReplicaSet FailedCreate
  detail: 'ReplicaSet/web: Warning replicaset-controller: Error creating: exceeded quota'
  steps: [{phase: Failed}]
- signature: event extra Pod FailedScheduling
  detail: 'Pod/p0: Warning default-scheduler: running PreBind plugin "VolumeBinding": selectedNode annotation reset'
  steps: [{do: delete, kind: PersistentVolumeClaim}]
- signature: Pod extra spec.nodeName
  detail: 'Pod/web-{v2}-*: upstream nothing, Coxswain "NS-rank0"'
  steps: [{podAntiAffinity: {}}, {do: patch, kind: Deployment, target: web, body: {spec: {template: {}}}}]
- signature: event missing Pod FailedScheduling
  detail: 'Pod/p0: Warning default-scheduler: resource claim NS/shared is in the process of being allocated'
- signature: event missing Pod MultiplePodDisruptionBudgets
  detail: 'Pod/p0: Warning controllermanager: Pod "NS"/"p0" matches multiple PodDisruptionBudgets.'
- signature: Pod extra
  detail: 'Pod/web-0: {"metadata":{"ownerReferences":[{"controller":true,"kind":"StatefulSet"}]}}'
  steps: [{kind: StatefulSet}, {do: patch, kind: Pod, labels: {app: other}}, {do: delete, kind: Pod}]
- signature: EndpointSlice extra metadata.generateName
  detail: 'EndpointSlice/web-*: upstream nothing, Coxswain "web-"'
  steps: [{kind: Endpoints}]
- signature: event missing StatefulSet SuccessfulUpdate
  detail: 'StatefulSet/web: Normal statefulset-controller: update Pod web-0 in StatefulSet web successful'
  steps: [{volumeClaimTemplates: []}]
- signature: ControllerRevision missing
  detail: 'ControllerRevision/web-{v1}: {"metadata":{"ownerReferences":[{"controller":true,"kind":"StatefulSet"}]}}'
  steps: [{do: delete, kind: StatefulSet, target: web, options: {propagationPolicy: Foreground}}]
