# The container exceeds its memory limit.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: sort
spec:
  selector:
    matchLabels: {app: sort}
  template:
    metadata:
      labels: {app: sort}
    spec:
      containers:
        - name: nginx
          image: nginx
          command: [tail, /dev/zero]
          resources:
            limits: {memory: 16Mi}
