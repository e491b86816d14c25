# No node has 300 CPUs.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: report
spec:
  selector:
    matchLabels: {app: report}
  template:
    metadata:
      labels: {app: report}
    spec:
      containers:
        - name: nginx
          image: nginx
          resources:
            requests: {cpu: "300"}
