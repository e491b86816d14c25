# The ServiceAccount does not exist.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: robots
spec:
  selector:
    matchLabels: {app: robots}
  template:
    metadata:
      labels: {app: robots}
    spec:
      serviceAccountName: robot
      containers:
        - name: nginx
          image: nginx
