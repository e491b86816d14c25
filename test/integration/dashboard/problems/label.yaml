# No node has this label.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: fast
spec:
  selector:
    matchLabels: {app: fast}
  template:
    metadata:
      labels: {app: fast}
    spec:
      nodeSelector: {disk: ssd}
      containers:
        - name: nginx
          image: nginx
