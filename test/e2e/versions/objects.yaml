# The objects of node.test.ts. They are created together, so that their pods start concurrently.
apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data:
  # Port 443 is a gRPC health server: it proxies a file with the message SERVING.
  nginx.conf: |
    daemon off; user root; pid /tmp/pid;
    events {}
    http {
      access_log /dev/stdout;
      http2 on;
      server { listen 80; return 200 hello; }
      server {
        listen 443 ssl;
        ssl_certificate /tls/credentials;
        ssl_certificate_key /tls/credentials;
        add_trailer grpc-status 0;
        location / { proxy_method GET; proxy_pass http://127.0.0.1:81; }
      }
      server { listen 81; root /config; default_type application/grpc; try_files /serving =404; }
    }
binaryData:
  serving: AAAAAAIIAQ==
---
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec:
  containers:
    - name: nginx
      image: nginx
      command: [nginx, -c, /config/nginx.conf]
      volumeMounts: [{name: config, mountPath: /config}, {name: tls, mountPath: /tls}]
      startupProbe: {grpc: {port: 443, mode: TLS}, periodSeconds: 1, timeoutSeconds: 30, failureThreshold: 300}
      readinessProbe: {httpGet: {port: 80, path: /probe, protocol: HTTP2}, periodSeconds: 2, timeoutSeconds: 30}
  volumes:
    - {name: config, configMap: {name: web}}
    - name: tls
      projected:
        sources:
          - podCertificate: {signerName: example.test/pods, keyType: ECDSAP256, credentialBundlePath: credentials}
          - clusterTrustBundle: {signerName: kubernetes.io/kube-apiserver-serving, labelSelector: {}, path: bundle}
  # The liveness probe stops this container once the test has created /tmp/stop.
  initContainers:
    - name: stopped
      image: busybox
      restartPolicy: Always
      command: [sh, -c, 'trap "exit 42" USR1; sleep 3600 & wait']
      livenessProbe:
        {exec: {command: [test, '!', -e, /tmp/stop]}, periodSeconds: 3, timeoutSeconds: 30, failureThreshold: 1}
      lifecycle:
        stopSignal: SIGUSR1
        preStop: {httpGet: {port: 80, path: /hook, protocol: HTTP2}}
  os: {name: linux}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {type: NodePort, selector: {app: web}, ports: [{port: 80, nodePort: 30080}]}
---
apiVersion: v1
kind: Secret
metadata: {name: files}
stringData: {file: text}
---
apiVersion: v1
kind: Pod
metadata: {name: files, labels: {app: files}}
spec:
  securityContext:
    seLinuxChangePolicy: MountOption
    seLinuxOptions: {level: 's0:c1,c2'}
    sysctls:
      - {name: net.ipv4.tcp_slow_start_after_idle, value: '0'}
      - {name: net.ipv4.tcp_notsent_lowat, value: '16384'}
  containers:
    - name: app
      image: busybox
      command: [sleep, '3600']
      volumeMounts:
        - {name: memory, mountPath: /memory}
        - {name: config, mountPath: /config}
        - {name: secret, mountPath: /secret}
        - {name: downward, mountPath: /downward}
        - {name: projected, mountPath: /projected}
  volumes:
    - {name: memory, emptyDir: {medium: Memory, sizeLimit: 1Mi, mode: 0750}}
    - {name: config, configMap: {name: web, defaultUser: 1, items: [{key: serving, path: file}]}}
    - {name: secret, secret: {secretName: files, defaultUser: 1, items: [{key: file, path: file, user: 2}]}}
    - {name: downward, downwardAPI: {defaultUser: 3, items: [{path: file, fieldRef: {fieldPath: metadata.name}}]}}
    - {name: projected, projected: {sources: [{serviceAccountToken: {path: file, user: 4}}]}}
---
apiVersion: v1
kind: Pod
metadata: {name: sidecar}
spec:
  terminationGracePeriodSeconds: 1
  initContainers:
    - name: writer
      image: busybox
      restartPolicy: Always
      command: [sh, -c, 'head -c 2000000 /dev/zero > /large; sleep 3600']
      resources: {limits: {ephemeral-storage: 1Mi}}
  containers:
    # This limit keeps the pod as a whole within its own.
    - {name: app, image: busybox, command: [sleep, '3600'], resources: {limits: {ephemeral-storage: 100Mi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: env-file}
spec:
  initContainers:
    - name: writer
      image: busybox
      command: [sh, -c, "echo \"A='a'#comment\" > /env/file"]
      volumeMounts: [{name: env, mountPath: /env}]
  containers:
    - {name: app, image: busybox, env: [{name: A, valueFrom: {fileKeyRef: {volumeName: env, path: file, key: A}}}]}
  volumes: [{name: env, emptyDir: {}}]
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: devices}
spec:
  driver: example.test
  allNodes: true
  pool: {name: all, resourceSliceCount: 1}
  skipNodeOperations: ['*']
  devices:
    - {name: other, attributes: {lanes: {ints: [1, 2]}}}
    - name: wanted
      attributes: {lanes: {ints: [3, 4]}}
      nodeAllocatableResources: {cpu: {overhead: {perPod: 10m}}, memory: {overhead: {perPod: 16Mi}}}
---
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: lane-4}
spec: {selectors: [{cel: {expression: "device.attributes['example.test'].lanes.includes(4)"}}]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: device}
spec: {devices: {requests: [{name: device, exactly: {deviceClassName: lane-4}}]}}
---
apiVersion: v1
kind: Pod
metadata: {name: device}
spec:
  terminationGracePeriodSeconds: 1
  resourceClaims: [{name: device, resourceClaimName: device}]
  containers: [{name: app, image: busybox, command: [sleep, '3600'], resources: {claims: [{name: device}]}}]
