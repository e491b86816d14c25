# The container logs an error and exits.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orders
spec:
  selector:
    matchLabels: {app: orders}
  template:
    metadata:
      labels: {app: orders}
    spec:
      containers:
        - name: nginx
          image: nginx
          command: [sh, -c, "echo cannot open /data/orders.db; exit 1"]
