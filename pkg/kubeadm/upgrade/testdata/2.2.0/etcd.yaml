apiVersion: v1
kind: Pod
metadata:
  name: etcd
  namespace: kube-system
  labels:
    component: etcd
    tier: control-plane
  annotations:
    kubeadm.kubernetes.io/etcd.advertise-client-urls: https://192.168.1.10:2379
    io.containerd.runc.v2.group: kube-system
spec:
  hostNetwork: true
  priority: 2000001000
  priorityClassName: system-node-critical
  securityContext:
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: etcd-0
      image: docker.io/library/coxswain:1.36.0
      imagePullPolicy: IfNotPresent
      command:
        - coxswain
        - etcd
        - --name=etcd-0
        - --data-dir=/var/lib/etcd/etcd-0
        - --advertise-client-urls=https://192.168.1.10:2379
        - --listen-client-urls=https://127.0.0.1:2379,https://192.168.1.10:2379
        - --initial-advertise-peer-urls=https://192.168.1.10:2380
        - --listen-peer-urls=https://192.168.1.10:2380
        - --initial-cluster=etcd-0=https://192.168.1.10:2380,etcd-1=https://192.168.1.10:2480,etcd-2=https://192.168.1.10:2580
        - --initial-cluster-state=new
        - --listen-metrics-urls=http://127.0.0.1:2381
        - --client-cert-auth=true
        - --cert-file=/etc/kubernetes/pki/etcd/server.crt
        - --key-file=/etc/kubernetes/pki/etcd/server.key
        - --trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
        - --peer-client-cert-auth=true
        - --peer-cert-file=/etc/kubernetes/pki/etcd/peer.crt
        - --peer-key-file=/etc/kubernetes/pki/etcd/peer.key
        - --peer-trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
        - --snapshot-count=10000
        - --election-timeout=3000
        - --heartbeat-interval=600
      env:
        - name: ETCD_RESTORED_BUMP_REVISION
          value: "1000000000"
      resources:
        requests:
          cpu: 100m
          memory: 100Mi
      volumeMounts:
        - name: etcd-data
          mountPath: /var/lib/etcd
        - name: etcd-certs
          mountPath: /etc/kubernetes/pki/etcd
          readOnly: true
      livenessProbe:
        httpGet:
          host: 127.0.0.1
          path: /health?serializable=true
          port: 2381
          scheme: HTTP
        timeoutSeconds: 15
        periodSeconds: 20
        failureThreshold: 4
      startupProbe:
        httpGet:
          host: 127.0.0.1
          path: /health?serializable=true
          port: 2381
          scheme: HTTP
        timeoutSeconds: 15
        periodSeconds: 1
        failureThreshold: 240
    - name: etcd-1
      image: docker.io/library/coxswain:1.36.0
      imagePullPolicy: IfNotPresent
      command:
        - coxswain
        - etcd
        - --name=etcd-1
        - --data-dir=/var/lib/etcd/etcd-1
        - --advertise-client-urls=https://192.168.1.10:2479
        - --listen-client-urls=https://127.0.0.1:2479,https://192.168.1.10:2479
        - --initial-advertise-peer-urls=https://192.168.1.10:2480
        - --listen-peer-urls=https://192.168.1.10:2480
        - --initial-cluster=etcd-0=https://192.168.1.10:2380,etcd-1=https://192.168.1.10:2480,etcd-2=https://192.168.1.10:2580
        - --initial-cluster-state=new
        - --listen-metrics-urls=http://127.0.0.1:2481
        - --client-cert-auth=true
        - --cert-file=/etc/kubernetes/pki/etcd/server.crt
        - --key-file=/etc/kubernetes/pki/etcd/server.key
        - --trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
        - --peer-client-cert-auth=true
        - --peer-cert-file=/etc/kubernetes/pki/etcd/peer.crt
        - --peer-key-file=/etc/kubernetes/pki/etcd/peer.key
        - --peer-trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
        - --snapshot-count=10000
        - --election-timeout=3000
        - --heartbeat-interval=600
      env:
        - name: ETCD_RESTORED_BUMP_REVISION
          value: "1000000000"
      resources:
        requests:
          cpu: 100m
          memory: 100Mi
      volumeMounts:
        - name: etcd-data
          mountPath: /var/lib/etcd
        - name: etcd-certs
          mountPath: /etc/kubernetes/pki/etcd
          readOnly: true
      livenessProbe:
        httpGet:
          host: 127.0.0.1
          path: /health?serializable=true
          port: 2481
          scheme: HTTP
        timeoutSeconds: 15
        periodSeconds: 20
        failureThreshold: 4
      startupProbe:
        httpGet:
          host: 127.0.0.1
          path: /health?serializable=true
          port: 2481
          scheme: HTTP
        timeoutSeconds: 15
        periodSeconds: 1
        failureThreshold: 240
    - name: etcd-2
      image: docker.io/library/coxswain:1.36.0
      imagePullPolicy: IfNotPresent
      command:
        - coxswain
        - etcd
        - --name=etcd-2
        - --data-dir=/var/lib/etcd/etcd-2
        - --advertise-client-urls=https://192.168.1.10:2579
        - --listen-client-urls=https://127.0.0.1:2579,https://192.168.1.10:2579
        - --initial-advertise-peer-urls=https://192.168.1.10:2580
        - --listen-peer-urls=https://192.168.1.10:2580
        - --initial-cluster=etcd-0=https://192.168.1.10:2380,etcd-1=https://192.168.1.10:2480,etcd-2=https://192.168.1.10:2580
        - --initial-cluster-state=new
        - --listen-metrics-urls=http://127.0.0.1:2581
        - --client-cert-auth=true
        - --cert-file=/etc/kubernetes/pki/etcd/server.crt
        - --key-file=/etc/kubernetes/pki/etcd/server.key
        - --trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
        - --peer-client-cert-auth=true
        - --peer-cert-file=/etc/kubernetes/pki/etcd/peer.crt
        - --peer-key-file=/etc/kubernetes/pki/etcd/peer.key
        - --peer-trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
        - --snapshot-count=10000
        - --election-timeout=3000
        - --heartbeat-interval=600
      env:
        - name: ETCD_RESTORED_BUMP_REVISION
          value: "1000000000"
      resources:
        requests:
          cpu: 100m
          memory: 100Mi
      volumeMounts:
        - name: etcd-data
          mountPath: /var/lib/etcd
        - name: etcd-certs
          mountPath: /etc/kubernetes/pki/etcd
          readOnly: true
      livenessProbe:
        httpGet:
          host: 127.0.0.1
          path: /health?serializable=true
          port: 2581
          scheme: HTTP
        timeoutSeconds: 15
        periodSeconds: 20
        failureThreshold: 4
      startupProbe:
        httpGet:
          host: 127.0.0.1
          path: /health?serializable=true
          port: 2581
          scheme: HTTP
        timeoutSeconds: 15
        periodSeconds: 1
        failureThreshold: 240
  volumes:
    - name: etcd-data
      hostPath:
        path: /var/lib/etcd
        type: DirectoryOrCreate
    - name: etcd-certs
      hostPath:
        path: /etc/kubernetes/pki/etcd
        type: DirectoryOrCreate
status: {}
