import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, type ClientHttp2Session } from 'node:http2';
import { Agent, request } from 'node:https';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import { createCa, createCertificate } from '../../../pkg/base/pki/certificates.ts';
import { ControlPlane } from '../../support/control-plane/control-plane.ts';
import { writeCredentials } from '../../support/control-plane/credentials.ts';
import { collect, writeAnswers } from './verdict-table.ts';
import { discover } from './discovery.ts';
import type { Reply } from './in-process.ts';
import { placesFor, sentFor, type Sent } from './requests.ts';
import { requesters, setup, tokenFile, tokenOf } from './users.ts';
import { verdictOf } from './verdict.ts';

/**
 * Sends all requests to upstream's kube-apiserver and writes its verdicts to FILE:
 *
 *   KUBE_APISERVER_BIN=... ETCD_BIN=... node test/upstream/permissions/record.ts FILE
 */
interface Wire {
  readonly port: number;
  readonly ca: Buffer;
  /** The front proxy's credentials. */
  readonly proxy: { readonly cert: string; readonly key: string };
}

const noHeaders = {};
const hourMs = 3_600_000;
const answerMaxMs = 10_000;
/** No verdict is recorded for this reply. */
const unanswered: Reply = { status: 0, text: '' };
/** Multiplied by the number of users, this stays below the limit of 100 streams per connection. */
const atOnce = 5;

function overHttp2(session: ClientHttp2Session, sent: Sent, headers: Readonly<Record<string, string>>): Promise<Reply> {
  return new Promise((resolve, reject) => {
    const pseudo = { ':method': sent.method, ':path': sent.url };
    const stream = session.request({ ...pseudo, ...sent.headers, ...headers }, { endStream: sent.body === '' });
    let [status, text] = [0, ''];
    stream.on('response', (answer) => {
      status = Number(answer[':status']);
      // Only a 404 needs its body, and the body of a watch never ends.
      if (status === 404 || headers === noHeaders) return;
      resolve({ status, text });
      stream.close();
    });
    stream.on('data', (chunk: Buffer) => {
      text += chunk.toString();
    });
    stream.on('end', () => resolve({ status, text }));
    stream.on('error', reject);
    stream.setTimeout(answerMaxMs, () => resolve(unanswered));
    if (sent.body !== '') stream.end(sent.body);
  });
}

function overHttp1(
  wire: Wire,
  agent: Agent,
  { method, url, headers, body }: Sent,
  more: Readonly<Record<string, string>>,
): Promise<Reply> {
  return new Promise((resolve, reject) => {
    const outgoing = request({
      host: '127.0.0.1',
      port: wire.port,
      method,
      path: url,
      agent,
      insecureHTTPParser: true,
      headers: { ...headers, ...more },
    });
    outgoing.on('upgrade', (answer, socket) => {
      socket.destroy();
      resolve({ status: answer.statusCode ?? 0, text: '' });
    });
    outgoing.on('response', (answer) => {
      let text = '';
      if (answer.statusCode !== 404 || method === 'HEAD') resolve({ status: answer.statusCode ?? 0, text });
      answer.on('data', (chunk: Buffer) => {
        text += chunk.toString();
      });
      answer.on('end', () => resolve({ status: answer.statusCode ?? 0, text }));
      answer.on('error', reject);
    });
    outgoing.on('error', (err) => reject(new Error(`${method} ${url}: ${err.message}`)));
    outgoing.setTimeout(answerMaxMs, () => resolve(unanswered));
    outgoing.end(body);
  });
}

async function record(wire: Wire, file: string): Promise<void> {
  const tls = { ca: wire.ca, servername: 'kubernetes' };
  const url = `https://127.0.0.1:${wire.port}`;
  const [plain, proxied] = [connect(url, tls), connect(url, { ...tls, ...wire.proxy })];
  // Upgrade and HEAD requests get their own connections, which cannot be reused reliably afterward.
  const agents = [tls, { ...tls, ...wire.proxy }].map((options) => new Agent(options));
  const kept = new Agent({ ...tls, keepAlive: true });
  const agentFor = ({ method, headers }: Sent, byProxy: boolean): Agent =>
    method === 'HEAD' || headers['upgrade'] !== undefined ? (agents[byProxy ? 1 : 0] as Agent) : kept;
  const root = { authorization: `Bearer ${tokenOf('root')}`, 'content-type': 'application/json' };
  const read = async (target: string): Promise<unknown> => {
    const { status, text } = await overHttp2(plain, { method: 'GET', url: target, headers: root, body: '' }, noHeaders);
    if (status !== 200) throw new Error(`${target}: ${status} ${text}`);
    return JSON.parse(text);
  };
  for (const [target, object] of setup) {
    const sent = { method: 'POST', url: target, headers: root, body: JSON.stringify(object) };
    const { status, text } = await overHttp2(plain, sent, noHeaders);
    if (status !== 201) throw new Error(`${target}: ${status} ${text}`);
  }
  while (!JSON.stringify(await read('/apis')).includes('rights.example.com')) await read('/api');
  const places = placesFor(await discover(read));
  const answers = await collect(
    places,
    async (place, form, i) => {
      const { name, headers = {}, proxied: byProxy = false } = requesters[i] as (typeof requesters)[number];
      const sent = sentFor(place, form);
      const more = { ...(name === undefined ? {} : { authorization: `Bearer ${tokenOf(name)}` }), ...headers };
      // The server closes an HTTP/2 connection after an unauthenticated request.
      const { status, text } =
        sent.headers['upgrade'] === undefined && (byProxy || name !== undefined)
          ? await overHttp2(byProxy ? proxied : plain, sent, more)
          : await overHttp1(wire, agentFor(sent, byProxy), sent, more);
      return verdictOf(sent.method, status, text);
    },
    atOnce,
  );
  writeFileSync(file, writeAnswers(answers));
  for (const session of [plain, proxied]) session.destroy();
  for (const agent of [...agents, kept]) agent.destroy();
}

async function main(file: string): Promise<void> {
  const [apiserverProgram, etcdProgram] = [process.env['KUBE_APISERVER_BIN'], process.env['ETCD_BIN']];
  if (apiserverProgram === undefined) throw new Error('KUBE_APISERVER_BIN does not name a binary');
  const dir = mkdtempSync(path.join(tmpdir(), 'rights-'));
  const clock = new SystemClock();
  const now = clock.nowMs();
  const ports = {
    api: await freePort(),
    etcdClient: await freePort(),
    etcdPeer: await freePort(),
    controllerManager: 0,
    scheduler: 0,
  };
  const credentials = await writeCredentials(dir, `https://127.0.0.1:${ports.api}`, now);
  const valid = { notBeforeMs: now - hourMs, notAfterMs: now + hourMs };
  const authority = await createCa('front-proxy', valid.notBeforeMs, valid.notAfterMs);
  const proxy = await createCertificate(authority, { commonName: 'proxy', usages: ['client auth'], ...valid });
  const [users, proxyCa] = [path.join(dir, 'users.csv'), path.join(dir, 'proxy-ca.crt')];
  writeFileSync(users, tokenFile());
  writeFileSync(proxyCa, authority.certPem);
  const plane = new ControlPlane({
    dir,
    credentials,
    ports,
    bundle: path.resolve('dist/coxswain.cjs'),
    etcdProgram,
    apiserverProgram,
    apiserverFlags: [
      `--token-auth-file=${users}`,
      `--requestheader-client-ca-file=${proxyCa}`,
      '--requestheader-username-headers=X-Remote-User',
      '--requestheader-group-headers=X-Remote-Group',
    ],
    apiOnly: true,
    clock,
  });
  await plane.start();
  try {
    const wire = {
      port: ports.api,
      ca: readFileSync(credentials.caFile),
      proxy: { cert: proxy.certPem, key: proxy.keyPem },
    };
    await record(wire, file);
  } finally {
    await plane.stop();
    rmSync(dir, { recursive: true });
  }
}

const [file] = process.argv.slice(2);
if (file === undefined) throw new Error('usage: record.ts FILE');
main(file).catch((err: unknown) => {
  process.stderr.write(`${String(err)}\n`);
  process.exitCode = 1;
});
