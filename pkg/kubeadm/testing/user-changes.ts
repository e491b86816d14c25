import { X509Certificate } from 'node:crypto';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { yamlText } from '../../api/yaml/yaml-text.ts';
import type { JsonObject } from '../../base/json.ts';
import type { ApiObject, Resource } from '../../client/resource.ts';
import { createCa, createCertificate, type KeyPair } from '../../base/pki/certificates.ts';
import { kubeadmPaths } from '../config/constants.ts';
import type { SimulatedNode } from './simulated-node.ts';
import { startMs } from './fixture.ts';

/** Changes that users make to a node or to cluster objects. */

const yearMs = 365 * 86_400_000;

export async function editFile(simulated: SimulatedNode, file: string, edit: (text: string) => string): Promise<void> {
  await simulated.files.write(file, edit(await simulated.files.read(file)), simulated.files.mode(file));
}

/** Edits the fields of a YAML file, and writes it in the layout that kubectl and kubeadm use. */
export function editYaml<T extends object>(
  simulated: SimulatedNode,
  file: string,
  edit: (object: T) => void,
): Promise<void> {
  return editFile(simulated, file, (text) => {
    const object = readYaml(text);
    edit(object as T);
    return yamlText(object);
  });
}

async function writePair(simulated: SimulatedNode, base: string, { certPem, keyPem }: KeyPair): Promise<void> {
  await simulated.files.write(`${kubeadmPaths.pki}/${base}.key`, keyPem);
  await simulated.files.write(`${kubeadmPaths.pki}/${base}.crt`, certPem, 0o644);
}

/** Replaces kubeadm's CA with a corporate CA. */
export const customCa =
  (base: string) =>
  async (simulated: SimulatedNode): Promise<void> =>
    writePair(simulated, base, await createCa('Example Corp', startMs, startMs + yearMs));

/** Issues a certificate from the cluster's CA with custom SANs or a custom expiration. */
export const customCertificate =
  (base: string, authority: string, years = 3) =>
  async (simulated: SimulatedNode): Promise<void> => {
    const read = (name: string): Promise<string> => simulated.files.read(`${kubeadmPaths.pki}/${name}`);
    const old = new X509Certificate(await read(`${base}.crt`));
    const names = (old.subjectAltName ?? '').split(', ').filter((name) => name !== '');
    const signer = { certPem: await read(`${authority}.crt`), keyPem: await read(`${authority}.key`) };
    await writePair(
      simulated,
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
  (simulated: SimulatedNode): Promise<void> =>
    editYaml<KubeconfigFile>(simulated, file, ({ clusters }) => {
      clusters[0]!.cluster.server = 'https://balancer.example.com:6443';
    });

/** Adds a second cluster to a kubeconfig. */
export const secondCluster =
  (file: string) =>
  (simulated: SimulatedNode): Promise<void> =>
    editYaml<KubeconfigFile>(simulated, file, ({ clusters, contexts, users }) => {
      clusters.push({ name: 'staging', cluster: { server: 'https://staging.example.com' } });
      contexts.push({ name: 'staging', context: { cluster: 'staging', user: 'staging' } });
      users.push({ name: 'staging', user: { token: 'abc' } });
    });

/** Simulates `kubectl edit`. */
export const edited =
  <T extends ApiObject>(resource: Resource<T>, key: string, edit: (object: T) => T) =>
  (simulated: SimulatedNode): void =>
    void simulated.server.change(resource, key, edit);

/** Adds a flag to a static pod. */
export const extraFlag =
  (component: string) =>
  (simulated: SimulatedNode): Promise<void> =>
    editFile(simulated, `${kubeadmPaths.manifests}/${component}.yaml`, (text) =>
      text.replace(/^( +- )(--[^\n]+)$/m, '$1$2\n$1--v=4'),
    );

export const movedEtcdData = '/fast/etcd';

/** Moves etcd's data to another disk. */
export const moveEtcdData = (simulated: SimulatedNode): Promise<void> =>
  editFile(simulated, `${kubeadmPaths.manifests}/etcd.yaml`, (text) =>
    text.replace(` path: ${kubeadmPaths.etcdData}\n`, ` path: ${movedEtcdData}\n`),
  );
