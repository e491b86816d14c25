import assert from 'node:assert/strict';
import { type Cluster, eventually, step } from '../cluster.ts';
import { defineProject } from '../project.ts';

const version = '1.18.1';

const storage = `
apiVersion: v1
kind: Pod
metadata: { name: s3, labels: { app: s3 } }
spec:
  # SeaweedFS would take the Service's variable S3_PORT for a flag.
  enableServiceLinks: false
  containers:
    - name: main
      image: chrislusf/seaweedfs:4.18
      command: [weed, server, -s3]
      args: [-dir=/data, -ip=127.0.0.1, -ip.bind=0.0.0.0, -volume.max=50, -master.volumeSizeLimitMB=64]
      env: [{ name: AWS_ACCESS_KEY_ID, value: velero }, { name: AWS_SECRET_ACCESS_KEY, value: test-secret }]
      readinessProbe: { tcpSocket: { port: 8333 } }
      volumeMounts: [{ name: data, mountPath: /data }]
  volumes: [{ name: data, emptyDir: {} }]
---
apiVersion: v1
kind: Service
metadata: { name: s3 }
spec: { selector: { app: s3 }, ports: [{ port: 8333 }] }
`;

/** Velero publishes no manifest. Its command installs it. */
const installer = `
apiVersion: v1
kind: Secret
metadata: { name: s3 }
stringData:
  credentials: |
    [default]
    aws_access_key_id = velero
    aws_secret_access_key = test-secret
---
apiVersion: v1
kind: Pod
metadata: { name: install }
spec:
  restartPolicy: OnFailure
  containers:
    - name: main
      image: velero/velero:v${version}
      command:
        - /velero
        - install
        - --namespace=velero
        - --provider=aws
        - --plugins=velero/velero-plugin-for-aws:v1.14.0
        - --bucket=backups
        - --backup-location-config=region=us-east-1,s3ForcePathStyle=true,s3Url=http://s3.default:8333
        - --secret-file=/s3/credentials
        - --use-volume-snapshots=false
        - --use-node-agent
      volumeMounts: [{ name: s3, mountPath: /s3 }]
  volumes: [{ name: s3, secret: { secretName: s3 } }]
`;

const application = `
apiVersion: v1
kind: Namespace
metadata: { name: shop }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data, namespace: shop }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 100Mi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: app, namespace: shop, annotations: { backup.velero.io/backup-volumes: data } }
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - { name: main, image: busybox:1.37, command: [sleep, infinity], volumeMounts: [{ name: data, mountPath: /data }] }
  volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
`;

const writeFiles =
  'mkdir /data/orders && head -c 1000000 /dev/urandom > /data/orders/1 && chown 1234:5678 /data/orders/1';
const describeFiles = 'sha256sum /data/orders/1 && stat -c "%u:%g %a" /data/orders/1';

function inApplication(cluster: Cluster, script: string): Promise<string> {
  return cluster.kubectl('exec', '--namespace=shop', 'app', '--container=main', '--', 'sh', '-c', script);
}

/** Creates a backup or a restore with the name `shop`, and checks that it completes. */
async function complete(cluster: Cluster, kind: 'backup' | 'restore', flag: string): Promise<void> {
  const velero = ['exec', '--namespace=velero', 'deployment/velero', '--container=velero', '--', '/velero'];
  await cluster.kubectl(...velero, kind, 'create', 'shop', flag);
  const phase = await eventually(`the end of the ${kind}`, async () => {
    const current = await cluster.field('velero', `${kind}s.velero.io/shop`, '.status.phase');
    return /^(Completed|PartiallyFailed|Failed|FailedValidation)$/.test(current) && current;
  });
  if (phase !== 'Completed') assert.fail(await cluster.kubectl(...velero, kind, 'describe', 'shop', '--details'));
}

export const velero = defineProject({
  name: 'velero',
  version,
  manifests: {},
  createFlags: ['--workers=0'],
  async scenario(cluster) {
    step('start an S3 server, and install Velero with its node agent');
    await cluster.apply(storage);
    await cluster.waitFor('default', 'condition=Ready', 'pod/s3');
    await cluster.kubectl('exec', 's3', '--', 'sh', '-c', 'echo s3.bucket.create -name backups | weed shell');
    await cluster.kubectl(
      'create',
      'clusterrolebinding',
      'install',
      '--clusterrole=cluster-admin',
      '--serviceaccount=default:default',
    );
    await cluster.apply(installer);
    await cluster.waitFor('default', 'jsonpath={.status.phase}=Succeeded', 'pod/install');
    await cluster.rolledOut('velero');
    await cluster.waitFor('velero', 'jsonpath={.status.phase}=Available', 'backupstoragelocation/default');

    step('back up a namespace with a volume of the default StorageClass');
    await cluster.apply(application);
    await cluster.waitFor('shop', 'condition=Ready', 'pod/app');
    const files = await inApplication(cluster, `${writeFiles} && ${describeFiles}`);
    const volume = await cluster.field('shop', 'pvc/data', '.spec.volumeName');
    await complete(cluster, 'backup', '--include-namespaces=shop');

    step('delete the namespace and the volume, and restore them');
    await cluster.kubectl('delete', 'namespace', 'shop');
    await cluster.waitFor('default', 'delete', `pv/${volume}`);
    await complete(cluster, 'restore', '--from-backup=shop');
    await cluster.waitFor('shop', 'condition=Ready', 'pod/app');
    assert.equal(await inApplication(cluster, describeFiles), files);
  },
});
