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
          image: polinux/stress
          command: [stress, --vm, '1', --vm-bytes, 20M, --vm-hang, '0']
          resources:
            limits: {memory: 16Mi}
