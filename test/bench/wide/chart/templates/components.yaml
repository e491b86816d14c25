{{- range until (int .Values.components) }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: component-{{ . }}}
data: {revision: "{{ $.Release.Revision }}"}
---
apiVersion: v1
kind: Service
metadata: {name: component-{{ . }}}
spec: {selector: {app: component-{{ . }}}, ports: [{port: 80}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: component-{{ . }}}
spec:
  replicas: 0
  selector: {matchLabels: {app: component-{{ . }}}}
  template:
    metadata: {labels: {app: component-{{ . }}, revision: "{{ $.Release.Revision }}"}}
    spec: {containers: [{name: main, image: nginx}]}
{{- end }}
