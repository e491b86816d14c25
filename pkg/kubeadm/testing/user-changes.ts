import { X509Certificate } from 'node:crypto';
import { stringify } from 'yaml';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import type { JsonObject } from '../../base/json.ts';
import type { ApiObject, Resource } from '../../client/resource.ts';
import { createCa, createCertificate, type KeyPair } from '../../pki/certificates.ts';
import { kubeadmPaths } from '../config/constants.ts';
import type { LivingMachine } from './simulated-node.ts';
import { startMs } from './fixture.ts';

/** What people do on a machine of a cluster, and in it. */

const yearMs = 365 * 86_400_000;

export async function editFile(machine: LivingMachine, file: string, edit: (text: string) => string): Promise<void> {
  await machine.files.write(file, edit(await machine.files.read(file)), machine.files.mode(file));
}

/** Changes a YAML file by its fields. */
export function editYaml<T extends object>(
  machine: LivingMachine,
  file: string,
  edit: (object: T) => void,
): Promise<void> {
  return editFile(machine, file, (text) => {
    const object = readYaml(text) as T;
    edit(object);
    return stringify(object, { lineWidth: 0, compat: 'yaml-1.1' });
  });
}

async function writePair(machine: LivingMachine, base: string, { certPem, keyPem }: KeyPair): Promise<void> {
  await machine.files.write(`${kubeadmPaths.pki}/${base}.key`, keyPem);
  await machine.files.write(`${kubeadmPaths.pki}/${base}.crt`, certPem, 0o644);
}

/** An authority of a company's takes the place of kubeadm's. */
export const ownAuthority =
  (base: string) =>
  async (machine: LivingMachine): Promise<void> =>
    writePair(machine, base, await createCa('Example Corp', startMs, startMs + yearMs));

/** A certificate of the cluster's authority with names, or an end, that kubeadm would not give it. */
export const ownCertificate =
  (base: string, authority: string, years = 3) =>
  async (machine: LivingMachine): Promise<void> => {
    const read = (name: string): Promise<string> => machine.files.read(`${kubeadmPaths.pki}/${name}`);
    const old = new X509Certificate(await read(`${base}.crt`));
    const names = (old.subjectAltName ?? '').split(', ').filter((name) => name !== '');
    const signer = { certPem: await read(`${authority}.crt`), keyPem: await read(`${authority}.key`) };
    await writePair(
      machine,
      base,
      await createCertificate(signer, {
        commonName: old.subject.replace(/^[\s\S]*CN=/, ''),
        organizations: [],
        usages: ['server auth', 'client auth'],
        dnsNames: [
          ...names.filter((name) => name.startsWith('DNS:')).map((name) => name.slice(4)),
          'kubernetes.example.com',
        ],
        ipAddresses: names.filter((name) => name.startsWith('IP Address:')).map((name) => name.slice(11)),
        notBeforeMs: startMs - 1000,
        notAfterMs: startMs + years * yearMs,
      }),
    );
  };

interface KubeconfigFile {
  readonly clusters: { name: string; cluster: { server: string } }[];
  readonly contexts: { name: string; context: JsonObject }[];
  readonly users: { name: string; user: JsonObject }[];
}

/** The API server is reached through a load balancer. */
export const otherServer =
  (file: string) =>
  (machine: LivingMachine): Promise<void> =>
    editYaml<KubeconfigFile>(machine, file, ({ clusters }) => {
      clusters[0]!.cluster.server = 'https://balancer.example.com:6443';
    });

/** The file has the access to a second cluster, too. */
export const secondCluster =
  (file: string) =>
  (machine: LivingMachine): Promise<void> =>
    editYaml<KubeconfigFile>(machine, file, ({ clusters, contexts, users }) => {
      clusters.push({ name: 'staging', cluster: { server: 'https://staging.example.com' } });
      contexts.push({ name: 'staging', context: { cluster: 'staging', user: 'staging' } });
      users.push({ name: 'staging', user: { token: 'abc' } });
    });

/** `kubectl edit`. */
export const edited =
  <T extends ApiObject>(resource: Resource<T>, key: string, edit: (object: T) => T) =>
  (machine: LivingMachine): void =>
    void machine.server.change(resource, key, edit);

/** A flag that somebody has added to a static pod. */
export const extraFlag =
  (component: string) =>
  (machine: LivingMachine): Promise<void> =>
    editFile(machine, `${kubeadmPaths.manifests}/${component}.yaml`, (text) =>
      text.replace(/^( +- )(--[^\n]+)$/m, '$1$2\n$1--v=4'),
    );

/** etcd's data moves to a faster disk. */
export const moveEtcdData = (machine: LivingMachine): Promise<void> =>
  editYaml<{ spec: { volumes: { name: string; hostPath: { path: string } }[] } }>(
    machine,
    `${kubeadmPaths.manifests}/etcd.yaml`,
    ({ spec }) => {
      spec.volumes.find(({ name }) => name === 'etcd-data')!.hostPath.path = '/fast/etcd';
    },
  );
