apiVersion: v1
kind: Service
metadata: {name: postgres}
spec:
  selector: {app: postgres}
  ports: [{port: 5432}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: postgres}
spec:
  serviceName: postgres
  selector: {matchLabels: {app: postgres}}
  template:
    metadata: {labels: {app: postgres}}
    spec:
      containers:
        - name: postgres
          image: {{ .Values.image }}
          command: [sh, postgres.sh]
          {{- with .Values.postgres.containerPort }}
          ports: [{containerPort: {{ . }}}]
          {{- end }}
          readinessProbe: {exec: {command: [pg_isready, --host=127.0.0.1, --username=shop, --dbname=postgres]}}
          lifecycle: {preStop: {exec: {command: [pg_ctl, stop, --pgdata=/data/postgres, --mode=fast, --no-wait]}}}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
