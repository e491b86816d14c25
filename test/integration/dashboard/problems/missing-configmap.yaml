# The ConfigMap does not exist.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: prices
spec:
  selector:
    matchLabels: {app: prices}
  template:
    metadata:
      labels: {app: prices}
    spec:
      containers:
        - name: nginx
          image: nginx
          envFrom:
            - configMapRef: {name: price-list}
