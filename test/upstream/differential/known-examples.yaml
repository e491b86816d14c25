# One difference for each entry of known-differences.ts. They are written for ../known-differences.test.ts, and are not
# recordings. Objects and steps have only the parts that the entry needs.
- signature: returns Pod without a write that changes nothing
  detail: ''
- signature: returns Table with other rows
  detail: '.body.rows: [], but upstream has null'
- signature: returns Lease with no spec.renewTime
  detail: '.body.spec.renewTime: nothing, but upstream has null'
  steps: [{renewTime: '0001-01-01T00:00:00Z'}]
- signature: returns Table with other rows.cells
  detail: '.body.rows[0].cells[1]: 1e+30, but upstream has -9223372036854775808'
- signature: returns Thing with extra owner of spec
  detail: '.body.metadata.managedFields[0].fieldsV1.f:spec: {}, but upstream has nothing'
  steps:
    - body: {spec: {versions: [{schema: {openAPIV3Schema: {properties: {spec: {type: string}}}}}]}}
    - body: {spec: []}
    - body: {spec: text}
- signature: 'responds instead of 400 with 422 resourceVersionMatch: Forbidden'
  detail: 'ListOptions.meta.k8s.io "" is invalid: resourceVersionMatch, but upstream has unable to parse requirement'
  steps: [{path: '/pods?labelSelector=('}]
- signature: returns Service with no spec.internalTrafficPolicy
  detail: '.body.spec.internalTrafficPolicy: nothing, but upstream has "Cluster"'
  response: {metadata: {deletionTimestamp: now}, spec: {type: ExternalName}}
- signature: returns HorizontalPodAutoscaler with no owner of spec.metrics
  detail: '.body.metadata.managedFields[0].fieldsV1.f:spec.f:metrics: nothing, but upstream has {}'
  steps: [{averageValue: 64Mi}]
- signature: returns Thing with extra owner of spec.property
  detail: '.body.metadata.managedFields[0].fieldsV1.f:spec.f:p1.v:9223372036854775807: {}, but upstream has nothing'
- signature: returns TokenReview with no status.authenticated
  detail: '.body.status.authenticated: nothing, but upstream has true'
  response: {status: {user: {username: 'system:anonymous'}}}
- signature: 'accepts 422 metadata.generateName: Invalid value'
  detail: 'NetworkPolicy.networking.k8s.io "a" is invalid: metadata.generateName'
- signature: 'rejects 422 spec.externalIPs: Invalid value: "": must not have leading 0s'
  detail: 'Service "a" is invalid: spec.externalIPs[0]'
- signature: returns ServiceCIDR with no status.conditions
  detail: '.body.status.conditions: nothing, but upstream has [{"type":"Ready"}]'
  steps: [{status: {}}]
- signature: returns ResourceSlice with no spec.devices
  detail: '.body.spec.devices: nothing, but upstream has null'
  response: {kind: ResourceSlice}
- signature: 'rejects 422 spec.property: Invalid value'
  detail: must be of type integer with format int32
- signature: 'rejects 422 spec.property: Invalid value'
  detail: must be of type k8s-short-name
- signature: 'accepts 422 spec.devices.requests.exactly.tolerations.effect: Unsupported value'
  detail: 'Unsupported value: "None"'
- signature: 'rejects 422 status.allocation.devices.results.tolerations.key: Invalid value'
  detail: 'ResourceClaim.resource.k8s.io "a" is invalid: status.allocation'
- signature: 'rejects 422 spec: Forbidden: only cpu and memory resources are mutable'
  detail: 'Pod "a" is invalid: spec'
  steps: [{path: /pods/a/resize, limits: {ephemeral-storage: 1Gi}}]
- signature: 'rejects 422 spec.containers.resizePolicy: must not be set to "" for non-sidecar initContainers'
  detail: 'Pod "a" is invalid: spec.initContainers[0]'
- signature: 'rejects 422 schema: Forbidden: must not specify anything other than name'
  detail: 'CustomResourceDefinition.apiextensions.k8s.io "a" is invalid: spec.validation'
  steps: [{metadata: {example: a}}]
- signature: returns Table with other rows.cells
  detail: '.body.rows[0].cells[8]: "6.1 (amd64)", but upstream has "6.1"'
  response: {columnDefinitions: [{name: Kernel-Version}]}
