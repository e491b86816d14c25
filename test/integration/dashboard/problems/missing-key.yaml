# The Secret exists but lacks the key.
apiVersion: v1
kind: Secret
metadata:
  name: login
stringData: {user: shop}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: users
spec:
  selector:
    matchLabels: {app: users}
  template:
    metadata:
      labels: {app: users}
    spec:
      containers:
        - name: nginx
          image: nginx
          env:
            - name: PASSWORD
              valueFrom:
                secretKeyRef: {name: login, key: password}
