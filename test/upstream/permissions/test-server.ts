import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { featuresOfVersion } from '../../../pkg/api/features/features-of-version.ts';
import { behaviorsWith } from '../../../pkg/api/kinds/behaviors.ts';
import { keyPairErrors } from '../../../pkg/base/crypto/key-pair.ts';
import { sleep, SystemClock } from '../../../pkg/base/clock.ts';
import { runServices } from '../../../pkg/base/lifecycle.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { SystemRandom } from '../../../pkg/base/random.ts';
import { Registry } from '../../../pkg/base/metrics/registry.ts';
import { localConfig } from '../../../pkg/apiserver/local-config.ts';
import { nodeOutgoing } from '../../../pkg/apiserver/outgoing/node-outgoing.ts';
import { buildApiServer, type ApiServer } from '../../../pkg/apiserver/server.ts';
import { MemoryStorage } from '../../../pkg/apiserver/storage/memory-storage.ts';
import { createCa, createCertificate } from '../../../pkg/base/pki/certificates.ts';
import { sendInProcess, type Reply } from './in-process.ts';
import type { Sent } from './requests.ts';
import { setup, tokenFile, tokenOf, type Requester } from './users.ts';

const hourMs = 3_600_000;
const readyWithinMs = 60_000;
const root = { authorization: `Bearer ${tokenOf('root')}`, 'content-type': 'application/json' };

/** Coxswain's API server with in-memory storage and the users of `users.ts`. It is called in process. */
export class TestServer {
  readonly #clock = new SystemClock();
  readonly #stop = new AbortController();
  #server!: ApiServer;
  #proxy!: X509Certificate;
  #running: Promise<void> = Promise.resolve();

  async start(): Promise<void> {
    const clock = this.#clock;
    const valid = { notBeforeMs: clock.nowMs() - hourMs, notAfterMs: clock.nowMs() + hourMs };
    const authority = await createCa('front-proxy', valid.notBeforeMs, valid.notAfterMs);
    const proxy = await createCertificate(authority, { commonName: 'proxy', usages: ['client auth'], ...valid });
    this.#proxy = new X509Certificate(proxy.certPem);
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const files = new Map([
      ['ca.crt', authority.certPem],
      ['users.csv', tokenFile()],
      ['sa.key', privateKey.export({ type: 'pkcs8', format: 'pem' }).toString()],
    ]);
    const config = localConfig({ cert: proxy.certPem, key: proxy.keyPem });
    const requestHeader = {
      caFile: 'ca.crt',
      allowedNames: [],
      usernameHeaders: ['x-remote-user'],
      uidHeaders: [],
      groupHeaders: ['x-remote-group'],
      extraHeaderPrefixes: [],
    };
    this.#server = await buildApiServer(
      {
        ...config,
        advertiseAddress: '192.0.2.10',
        authorizationModes: ['Node', 'RBAC'],
        admission: { enabled: ['NodeRestriction'], disabled: [] },
        authentication: {
          ...config.authentication,
          issuers: ['https://issuer'],
          tokenFile: 'users.csv',
          requestHeader,
        },
        serviceAccount: { ...config.serviceAccount, signingKeyFile: 'sa.key' },
        features: featuresOfVersion('1.36'),
      },
      {
        storage: new MemoryStorage({ clock }),
        clock,
        random: new SystemRandom(),
        logger: silentLogger,
        registry: new Registry(),
        outgoing: nodeOutgoing(),
        behaviors: behaviorsWith(keyPairErrors),
        readText: (name) => Promise.resolve(files.get(name) ?? ''),
      },
    );
    this.#running = runServices(this.#server.services(), this.#stop.signal);
    await this.#until(async () => (await this.#asRoot('GET', '/readyz')).status === 200);
    // Upstream's verdicts were recorded without kube-controller-manager, which fills these roles.
    for (const name of ['admin', 'edit', 'view']) {
      const path = `/apis/rbac.authorization.k8s.io/v1/clusterroles/${name}`;
      await this.#asRoot('PUT', path, { ...((await this.read(path)) as object), rules: [] });
    }
    for (const [path, object] of setup) {
      const { status, text } = await this.#asRoot('POST', path, object);
      if (status !== 201) throw new Error(`${path}: ${status} ${text}`);
    }
    await this.#until(async () => (await this.#asRoot('GET', '/apis')).text.includes('rights.example.com'));
  }

  send(sent: Sent, { name, headers = {}, proxied = false }: Requester): Promise<Reply> {
    const more = { ...(name === undefined ? {} : { authorization: `Bearer ${tokenOf(name)}` }), ...headers };
    return sendInProcess(this.#server, sent, more, proxied ? this.#proxy : undefined);
  }

  async read(path: string): Promise<unknown> {
    const { status, text } = await this.#asRoot('GET', path);
    if (status !== 200) throw new Error(`${path}: ${status} ${text}`);
    return JSON.parse(text);
  }

  async stop(): Promise<void> {
    this.#stop.abort(new Error('done'));
    await this.#running;
  }

  #asRoot(method: string, url: string, object?: object): Promise<Reply> {
    const body = object === undefined ? '' : JSON.stringify(object);
    return sendInProcess(this.#server, { method, url, headers: root, body }, {}, undefined);
  }

  async #until(holds: () => Promise<boolean>): Promise<void> {
    const endMs = this.#clock.monotonicMs() + readyWithinMs;
    while (!(await holds())) {
      if (this.#clock.monotonicMs() > endMs) throw new Error('the server was never ready');
      await sleep(this.#clock, 1);
    }
  }
}
