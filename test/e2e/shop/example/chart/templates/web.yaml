apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{port: 80, targetPort: 8080}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - name: web
          image: {{ .Values.image }}
          command: [python3, web.py]
          env:
            - {name: GREETING, value: {{ quote .Values.web.greeting }}}
            - {name: CONNECT_SECONDS, value: {{ quote .Values.web.connectSeconds }}}
          readinessProbe: {httpGet: {port: 8080}}
          volumeMounts: [{name: receipts, mountPath: /receipts}]
      volumes: [{name: receipts, emptyDir: {}}]
