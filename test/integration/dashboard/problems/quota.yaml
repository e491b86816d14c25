# Three replicas in a namespace whose quota allows one pod.
apiVersion: v1
kind: Namespace
metadata:
  name: small
---
apiVersion: v1
kind: ResourceQuota
metadata:
  name: pods
  namespace: small
spec:
  hard: {pods: "1"}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: mail
  namespace: small
spec:
  replicas: 3
  selector:
    matchLabels: {app: mail}
  template:
    metadata:
      labels: {app: mail}
    spec:
      containers:
        - name: nginx
          image: nginx
