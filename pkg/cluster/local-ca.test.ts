import { readdirSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { connect, createServer } from 'node:tls';
import { once } from 'node:events';
import { listen } from '../base/http/listen.ts';
import { createCertificate, type CertificateRequest } from '../base/pki/certificates.ts';
import { temporaryDirectory } from '../base/testing/temporary-directory.ts';
import { errorFromResponse } from '../client/client-error.ts';
import type { Secret } from '../generated/types/core-v1.ts';
import { installIngressCa, provideLocalCa, writeIngressCa } from './local-ca.ts';

const newHome = () => ({ XDG_STATE_HOME: temporaryDirectory('coxswain-ca-') });

/** Has at most one Secret. */
function recordingClient(...failures: Error[]) {
  const writes: Secret[] = [];
  const get = async () => writes.at(-1);
  const patch = async (_resource: unknown, _key: unknown, { body }: { body: Secret }) => {
    const failure = failures.shift();
    if (failure !== undefined) throw failure;
    writes.push(body);
  };
  return { writes, client: { get, patch } as never };
}

/** Returns the result of OpenSSL's verification of a certificate from the cluster's CA. */
async function verify(host: string, names: Pick<CertificateRequest, 'dnsNames' | 'ipAddresses'>) {
  const root = await provideLocalCa(newHome());
  const { writes, client } = recordingClient();
  await writeIngressCa(client, root);
  const decode = (key: string) => atob(writes[0]?.data?.[key] ?? '');
  const ca = { certPem: decode('tls.crt'), keyPem: decode('tls.key') };
  expect(ca.keyPem).not.toBe(root.keyPem);
  const span = { notBeforeMs: Date.now() - 60_000, notAfterMs: Date.now() + 60_000 };
  const leaf = await createCertificate(ca, { commonName: 'server', usages: ['server auth'], ...names, ...span });
  await using server = createServer({ cert: leaf.certPem + ca.certPem, key: leaf.keyPem }, (socket) => socket.end());
  const port = await listen(server, { host: '127.0.0.1', port: 0 });
  const socket = connect({ host: '127.0.0.1', port, servername: host, ca: root.certPem });
  try {
    await once(socket, 'secureConnect');
    return 'ok';
  } catch (err) {
    return (err as Error).message;
  } finally {
    socket.destroy();
  }
}

test.each([
  ['login.localhost', { dnsNames: ['login.localhost'] }, 'ok'],
  ['a.127.0.0.1.nip.io', { dnsNames: ['*.127.0.0.1.nip.io'] }, 'ok'],
  ['example.com', { dnsNames: ['example.com'] }, 'permitted subtree violation'],
  ['notlocaltest.me', { dnsNames: ['notlocaltest.me'] }, 'permitted subtree violation'],
  ['a.localhost', { dnsNames: ['a.localhost'], ipAddresses: ['192.0.2.1'] }, 'excluded subtree violation'],
  ['a.localhost', { dnsNames: ['a.localhost'], ipAddresses: ['2001:db8::1'] }, 'excluded subtree violation'],
])('%s with the names %j: %s', async (host, names, expected) => {
  expect(await verify(host, names)).toBe(expected);
});

test('commands that run at once get the same private CA', async () => {
  const env = newHome();
  const [first, ...others] = await Promise.all([1, 2, 3].map(() => provideLocalCa(env)));
  expect(others).toEqual([first, first]);
  expect(await provideLocalCa(env)).toEqual(first);
  const directory = path.join(env.XDG_STATE_HOME, 'coxswain');
  expect(readdirSync(directory)).toEqual(['local-ca']);
  expect(statSync(path.join(directory, 'local-ca/ca.key')).mode & 0o077).toBe(0);
});

test('a damaged CA is reported, and not replaced', async () => {
  const env = newHome();
  await provideLocalCa(env);
  writeFileSync(path.join(env.XDG_STATE_HOME, 'coxswain/local-ca/ca.key'), '');
  await expect(provideLocalCa(env)).rejects.toThrow(/the local CA in .*local-ca is damaged/);
});

test("a cluster keeps its CA, unless that descends from another user's", async () => {
  const { writes, client } = recordingClient();
  const root = await provideLocalCa(newHome());
  await writeIngressCa(client, root);
  await writeIngressCa(client, root);
  expect(writes).toHaveLength(1);
  await writeIngressCa(client, await provideLocalCa(newHome()));
  expect(writes).toHaveLength(2);
});

test('the CA waits for a webhook that is not up yet', async () => {
  const { writes, client } = recordingClient(errorFromResponse(500, 'failed calling webhook', undefined));
  await writeIngressCa(client, await provideLocalCa(newHome()));
  expect(writes).toHaveLength(1);
});

test('a policy that denies the Secret is the cause of the failure', async () => {
  const { client } = recordingClient(errorFromResponse(403, 'denied by no-secrets', undefined));
  const written = writeIngressCa(client, await provideLocalCa(newHome()));
  await expect(written).rejects.toThrow(/Secret kube-system\/ingress-ca: .*denied by no-secrets/);
});

test('a cluster in a directory of its own starts without a home directory', async () => {
  await expect(installIngressCa('/nonexistent', { XDG_STATE_HOME: '/dev/null' })).resolves.toBeUndefined();
});
