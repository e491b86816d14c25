/** Databases from the host's Debian packages, for a cluster that was created with --mount=/usr:/host-usr:ro. */
import { existsSync, readdirSync } from 'node:fs';

export const postgresVersion = existsSync('/usr/lib/postgresql')
  ? readdirSync('/usr/lib/postgresql').at(-1)
  : undefined;
export const postgres = `/usr/lib/postgresql/${postgresVersion}/bin`;

export const postgresScript = `[ -e /data/db ] || ${postgres}/initdb -D /data/db --no-sync --locale=C
chmod 700 /data/db
exec ${postgres}/postgres -D /data/db -h '*' -k /data`;

/** A pod with a PersistentVolumeClaim at /data, and the host's executables and libraries. */
export function databasePod(name: string, script: string, probe: object): readonly object[] {
  const shares = { '/host/bin': 'bin', '/lib': 'lib', '/lib64': 'lib64', '/usr/lib': 'lib', '/usr/share': 'share' };
  const mounts = Object.entries(shares).map(([mountPath, subPath]) => ({ name: 'host', mountPath, subPath }));
  const container = {
    name,
    image: 'busybox',
    command: ['sh', '-c', script],
    readinessProbe: { ...probe, periodSeconds: 1 },
    volumeMounts: [{ name: 'data', mountPath: '/data' }, ...mounts],
  };
  const volumes = [
    { name: 'data', persistentVolumeClaim: { claimName: name } },
    { name: 'host', hostPath: { path: '/host-usr' } },
  ];
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '100Mi' } } };
  const securityContext = { runAsUser: 65534, fsGroup: 65534, fsGroupChangePolicy: 'OnRootMismatch' };
  return [
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name }, spec: claim },
    { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { securityContext, containers: [container], volumes } },
  ];
}
