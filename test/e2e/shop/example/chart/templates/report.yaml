apiVersion: batch/v1
kind: CronJob
metadata: {name: report}
spec:
  schedule: '@yearly'
  jobTemplate:
    spec:
      backoffLimit: 0
      template:
        spec:
          restartPolicy: Never
          containers:
            - name: report
              image: {{ .Values.image }}
              command: [psql, 'postgresql://shop@postgres/postgres', -Atc, SELECT count(*) FROM orders]
