# The Service targets a port named http, but the container's port is named web.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: pay
spec:
  selector:
    matchLabels: {app: pay}
  template:
    metadata:
      labels: {app: pay}
    spec:
      containers:
        - name: nginx
          image: nginx
          ports:
            - name: web
              containerPort: 80
---
apiVersion: v1
kind: Service
metadata:
  name: pay
spec:
  selector: {app: pay}
  ports:
    - port: 80
      targetPort: http
