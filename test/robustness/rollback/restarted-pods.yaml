# The software of test/e2e/rollback/restart-pods.test.ts.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: app}, data: {color: blue}}
---
{apiVersion: v1, kind: Service, metadata: {name: db}, spec: {selector: {app: db}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: app}, spec: {selector: {app: app}, ports: [{port: 80}]}}
---
apiVersion: v1
kind: Pod
metadata: {name: db, labels: {app: db}}
spec:
  restartPolicy: Never
  containers:
    - name: db
      image: busybox:1.37
      command: [sh, -c, 'touch /data/index.html; sleep 2; exec httpd -f -h /data']
      readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}
      volumeMounts: [{name: data, mountPath: /data}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
---
# It exits until the database is up.
apiVersion: v1
kind: Pod
metadata: {name: app, labels: {app: app}}
spec:
  initContainers:
    - name: prepare
      image: busybox:1.37
      command: [sh, -c, 'echo prepared >> /disk/index.html']
      volumeMounts: [{name: disk, mountPath: /disk}]
  containers:
    - name: app
      image: busybox:1.37
      command: [sh, -ec, 'echo starting; wget -qO- http://db; exec httpd -f -h /disk']
      readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}
      volumeMounts:
        - {name: disk, mountPath: /disk}
        - {name: empty, mountPath: /empty}
        - {name: memory, mountPath: /memory}
        - {name: config, mountPath: /color, subPath: color}
  volumes:
    - {name: disk, emptyDir: {}}
    - {name: empty, emptyDir: {}}
    - {name: memory, emptyDir: {medium: Memory}}
    - {name: config, configMap: {name: app}}
---
apiVersion: v1
kind: Pod
metadata: {name: kept, labels: {coxswain.io/keep-running: 'true'}}
spec: {containers: [{name: kept, image: 'busybox:1.37', command: [sleep, 1d]}]}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: static}
spec: {storageClassName: manual, capacity: {storage: 10Mi}, accessModes: [ReadWriteOnce], hostPath: {path: /mnt/static}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: static}
spec: {storageClassName: manual, accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}
---
# It takes a second to shut down.
apiVersion: v1
kind: Pod
metadata: {name: writer}
spec:
  containers:
    - name: writer
      image: writer:test
      env: [{name: WRITER, value: 'yes'}]
      command:
        - sh
        - -c
        - |
          stop() {
            sleep 1
            echo stopped | tee /static/state /host/state /scratch/state
            chown 7 /scratch
            chmod 700 /scratch
            exit
          }
          trap stop TERM
          sleep 1d &
          wait
      volumeMounts:
        - {name: static, mountPath: /static}
        - {name: host, mountPath: /host}
        - {name: scratch, mountPath: /scratch}
  volumes:
    - {name: static, persistentVolumeClaim: {claimName: static}}
    - {name: host, hostPath: {path: /data/writer, type: DirectoryOrCreate}}
    - {name: scratch, emptyDir: {}}
---
apiVersion: v1
kind: Pod
metadata: {name: finished}
spec: {restartPolicy: Never, containers: [{name: finished, image: 'busybox:1.37', command: [echo, done]}]}
