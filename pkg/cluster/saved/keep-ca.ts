/** Carries a cluster's CA over a reset to empty disks, so that the kubeconfigs of its clients stay valid. */
import { X509Certificate } from 'node:crypto';
import { readFile, realpath, rename, stat } from 'node:fs/promises';
import { makeReadableDirectory } from '../../base/files/readable-directory.ts';
import { keyPairErrors } from '../../base/crypto/key-pair.ts';
import { replaceFile } from '../../base/files/replace-file.ts';
import type { KeyPair } from '../../base/pki/certificates.ts';
import { readPart, type SavedKeys } from '../saved-files/node-file.ts';
import { openSavedFile } from '../saved-files/open-saved-file.ts';
import { quickStateFile } from '../model/config/quick-node.ts';
import { isControlPlane } from '../model/contracts/topology.ts';
import { nodeDirectory, sandboxFiles } from '../model/state/layout.ts';
import { pathOnDisk } from '../model/state/node-disk.ts';

const pkiDirectory = '/etc/kubernetes/pki';

/** Throws for a symbolic link, with which a pod could have the host copy one of its own files to the node. */
async function plainFile(disk: string, nodePath: string): Promise<string> {
  const file = pathOnDisk(await realpath(disk), nodePath);
  if ((await realpath(file)) !== file || !(await stat(file)).isFile()) throw new Error(`${file} is not a regular file`);
  return file;
}

async function readPkiFiles(disk: string): Promise<KeyPair> {
  const read = async (name: string): Promise<string> =>
    readFile(await plainFile(disk, `${pkiDirectory}/${name}`), 'utf8');
  return { certPem: await read('ca.crt'), keyPem: await read('ca.key') };
}

async function readQuickState(disk: string): Promise<KeyPair> {
  const state = await openSavedFile(await plainFile(disk, quickStateFile), 'node');
  return (JSON.parse((await readPart(state, 'keys.json')).toString()) as SavedKeys).authority;
}

async function readUsableCa(disk: string): Promise<KeyPair | undefined> {
  const ca = await readQuickState(disk).catch(() => readPkiFiles(disk));
  const certificate = new X509Certificate(ca.certPem);
  const isValid = Date.parse(certificate.validFrom) <= Date.now() && Date.now() < Date.parse(certificate.validTo);
  return isValid && certificate.ca && keyPairErrors(ca.certPem, ca.keyPem).length === 0 ? ca : undefined;
}

/**
 * Runs `emptyDisks`, and leaves the CA where kubeadm and a quick cluster look for an existing one. A reset also repairs
 * a cluster, so a CA that is damaged or has expired is not kept.
 */
export async function withKeptCa(root: string, emptyDisks: () => Promise<void>): Promise<void> {
  const controlPlane = sandboxFiles.nodeList.read(root)?.find(isControlPlane);
  if (controlPlane === undefined) return emptyDisks();
  const disk = nodeDirectory(root, controlPlane.name);
  const ca = await readUsableCa(disk).catch(() => undefined);
  await emptyDisks();
  if (ca === undefined) return;
  const pki = pathOnDisk(disk, pkiDirectory);
  // kubeadm would reject half of the pair.
  makeReadableDirectory(`${pki}.new`);
  await replaceFile(`${pki}.new/ca.key`, ca.keyPem, { mode: 0o600 });
  await replaceFile(`${pki}.new/ca.crt`, ca.certPem, { mode: 0o644 });
  await rename(`${pki}.new`, pki);
}
