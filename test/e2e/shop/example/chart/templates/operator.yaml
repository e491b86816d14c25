{{- if .Values.operator.enabled }}
apiVersion: v1
kind: Service
metadata: {name: operator}
spec:
  selector: {app: operator}
  ports: [{port: 443, targetPort: 9443}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: operator}
spec:
  # Only the leader becomes ready, so a rolling update would never end.
  strategy: {type: Recreate}
  selector: {matchLabels: {app: operator}}
  template:
    metadata: {labels: {app: operator}}
    spec:
      containers:
        - name: operator
          image: {{ .Values.image }}
          command: [python3, -m, kopf, run, --standalone, --all-namespaces, --module=coupon_operator]
          readinessProbe: {tcpSocket: {port: 9443}}
      serviceAccountName: operator
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: operator}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: shop}
webhooks:
  - name: coupons.shop.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig:
      service: {namespace: {{ .Release.Namespace }}, name: operator, path: /validate}
    rules: [{apiGroups: [shop.example.com], apiVersions: [v1], resources: [coupons], operations: [CREATE]}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: operator}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: shop-operator}
rules:
  - {apiGroups: [shop.example.com], resources: [coupons, coupons/status], verbs: [list, watch, patch]}
  - {apiGroups: [''], resources: [configmaps, events], verbs: [create]}
  - {apiGroups: [''], resources: [namespaces], verbs: [list, watch]}
  - {apiGroups: [apiextensions.k8s.io], resources: [customresourcedefinitions], verbs: [list, watch]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [operator], verbs: [get, update]}
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: [shop]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: shop-operator}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: shop-operator}
subjects: [{kind: ServiceAccount, namespace: {{ .Release.Namespace }}, name: operator}]
{{- end }}
