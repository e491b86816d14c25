import { createHash, X509Certificate } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { isJsonObject, type JsonValue } from '../../base/json.ts';
import { isTemporaryName } from '../../base/files/replace-file.ts';
import { kubeadmPaths } from '../config/constants.ts';
import type { SimulatedNode } from './simulated-node.ts';
import { movedEtcdData } from './user-changes.ts';

/** kubeadm adopts a moved data directory, so its own copy of etcd's manifest may name the old or the new one. */
function textOf(file: string): string {
  const text = readFileSync(file, 'utf8');
  return file.includes(kubeadmPaths.generated) ? text.replace(movedEtcdData, kubeadmPaths.etcdData) : text;
}

function textsOf(folder: string): ReadonlyMap<string, string> {
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return new Map(
    entries
      .map((entry) => path.join(entry.parentPath, entry.name))
      // An interrupted write leaves a temporary file next to its target.
      .filter((file) => !isTemporaryName(path.basename(file)))
      // Skip backups.
      .filter((file) => !file.includes(kubeadmPaths.temporary))
      .sort()
      .map((file) => [file.slice(folder.length), textOf(file)]),
  );
}

const pemBlock = /-----BEGIN ([A-Z ]+)-----[\s\S]+?-----END \1-----\n?/g;
/** Matches base64-encoded PEM, as embedded in kubeconfigs. */
const encodedPem = /LS0tLS1CRUdJTi[\w+/]+=*/g;

const read = new Map<string, X509Certificate>();
const checked = new Map<string, boolean>();

/** Cached, because the same certificates are parsed repeatedly and each takes a millisecond. */
function certificateIn(pem: string): X509Certificate {
  const certificate = read.get(pem) ?? new X509Certificate(pem);
  read.set(pem, certificate);
  return certificate;
}

function isSignedBy(certificate: X509Certificate, authority: X509Certificate): boolean {
  const pair = `${certificate.fingerprint256} ${authority.fingerprint256}`;
  const isSigned = checked.get(pair) ?? certificate.verify(authority.publicKey);
  checked.set(pair, isSigned);
  return isSigned;
}

/** Replaces certificates with their subject and issuer, and keys with a placeholder. */
function withoutKeys(text: string, signers: ReadonlyMap<string, X509Certificate>): string {
  const meaning = (block: string, type: string): string => {
    if (type !== 'CERTIFICATE') return `(${type.toLowerCase()})`;
    const certificate = certificateIn(block);
    const [signer = 'nobody here'] = [...signers].find(([, authority]) => isSignedBy(certificate, authority)) ?? [];
    return `(${certificate.subject} ${certificate.subjectAltName ?? ''} until ${certificate.validTo} by ${signer})`;
  };
  if (!/LS0tLS1CRUdJTi|-----BEGIN /.test(text)) return text;
  return text.replace(encodedPem, (encoded) => Buffer.from(encoded, 'base64').toString()).replace(pemBlock, meaning);
}

function mapTexts(value: JsonValue, change: (text: string) => string): JsonValue {
  if (typeof value === 'string') return change(value);
  if (Array.isArray(value)) return value.map((item) => mapTexts(item as JsonValue, change));
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, mapTexts(field ?? null, change)]));
}

/** Returns the node's files, objects and containers, without the keys that differ between runs. */
export function outcomeOf(simulated: SimulatedNode): object {
  const texts = textsOf(simulated.folder);
  const signers = new Map(
    [...texts]
      .filter(([file]) => /\/pki\/.*ca\.crt$/.test(file))
      .map(([file, text]) => [path.basename(path.dirname(file)) + path.basename(file), certificateIn(text)]),
  );
  const told = (text: string): string => withoutKeys(text, signers);
  return {
    files: Object.fromEntries([...texts].map(([file, text]) => [file, told(text)])),
    objects: mapTexts(simulated.objects(), told),
    containers: [...simulated.containers],
    etcdMembers: simulated.etcdMembers,
  };
}

/** Returns the hash of every file. */
export function identityOf(simulated: SimulatedNode): object {
  return Object.fromEntries(
    [...textsOf(simulated.folder)].map(([file, text]) => [file, createHash('sha256').update(text).digest('hex')]),
  );
}
