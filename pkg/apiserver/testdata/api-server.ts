import { request, type RequestOptions } from 'node:https';
import { readJson } from '../../api/decode/json-text.ts';
import { behaviorsWith } from '../../api/kinds/behaviors.ts';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import { keyPairErrors } from '../../base/crypto/key-pair.ts';
import { SystemClock } from '../../base/clock.ts';
import { readTextResponse, responseTo } from '../../base/http/client-response.ts';
import { jsonText } from '../../base/json-text.ts';
import { runServices } from '../../base/lifecycle.ts';
import { silentLogger } from '../../base/log.ts';
import { createCa, createCertificate, type KeyPair } from '../../base/pki/certificates.ts';
import { SystemRandom } from '../../base/random.ts';
import { Registry } from '../../base/metrics/registry.ts';
import { until } from '../../base/testing/until.ts';
import type { ApiServerConfig } from '../config.ts';
import type { Outgoing } from '../contracts/outgoing.ts';
import { localConfig } from '../local-config.ts';
import { buildHttpsServer } from '../https-server.ts';
import { nodeOutgoing } from '../outgoing/node-outgoing.ts';
import { MemoryStorage } from '../storage/memory-storage.ts';
import type { Storage } from '../storage/storage.ts';

export interface Reply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly text: string;
  readonly body: Record<string, unknown>;
}

export interface SendOptions {
  readonly body?: unknown;
  readonly headers?: Record<string, string>;
  /** false: send no client certificate. */
  readonly admin?: boolean;
  readonly options?: RequestOptions;
}

const hourMs = 3_600_000;

/** A complete API server on the memory store, with TLS on loopback. It reads the files in `files`. */
export class TestServer {
  readonly #clock: SystemClock;
  readonly files = new Map<string, string>();
  readonly stop = new AbortController();
  readonly storage: Storage;
  /** The outbound transport. Servers in one test reach each other on ports that only the test knows. */
  outgoing: Outgoing = nodeOutgoing();
  /** The CA, created at startup. Servers of one cluster share it. */
  ca!: KeyPair;
  admin!: KeyPair;
  port = 0;
  running: Promise<void> = Promise.resolve();
  constructor(storage?: (memory: MemoryStorage) => Storage, clock = new SystemClock()) {
    this.#clock = clock;
    const memory = new MemoryStorage({ clock });
    this.storage = storage?.(memory) ?? memory;
  }

  certificate(commonName: string, usage: 'server auth' | 'client auth', more: object = {}): Promise<KeyPair> {
    const now = Date.now();
    return createCertificate(this.ca, {
      commonName,
      usages: [usage],
      notBeforeMs: now - hourMs,
      notAfterMs: now + hourMs,
      ...more,
    });
  }

  async start(more: Partial<ApiServerConfig> = {}): Promise<this> {
    const clock = this.#clock;
    this.ca ??= await createCa('test', clock.nowMs() - hourMs, clock.nowMs() + hourMs);
    const serving = await this.certificate('kube-apiserver', 'server auth', {
      ipAddresses: ['127.0.0.1'],
      dnsNames: ['localhost', 'kubernetes.default.svc'],
    });
    this.admin = await this.certificate('admin', 'client auth', { organizations: ['system:masters'] });
    this.files.set('ca.crt', this.ca.certPem).set('server.crt', serving.certPem).set('server.key', serving.keyPem);
    const server = await buildHttpsServer(
      {
        ...localConfig({ cert: serving.certPem, key: serving.keyPem }),
        features: defaultFeatures,
        advertiseAddress: '192.0.2.10',
        admission: { enabled: [], disabled: ['ServiceAccount'] },
        serviceRanges: ['10.96.0.0/16'],
        ...more,
      },
      {
        storage: this.storage,
        clock,
        random: new SystemRandom(),
        logger: silentLogger,
        registry: new Registry(),
        outgoing: this.outgoing,
        behaviors: behaviorsWith(keyPairErrors),
        listFiles: async (directory) =>
          [...this.files.keys()]
            .filter((name) => name.startsWith(`${directory}/`))
            .map((name) => name.slice(directory.length + 1)),
        readText: (name) =>
          this.files.has(name)
            ? Promise.resolve(this.files.get(name) as string)
            : Promise.reject(new Error(`no file ${name}`)),
      },
    );
    this.running = runServices(server.services, this.stop.signal);
    this.port = await server.listening();
    await this.until(async () => (await this.send('GET', '/readyz')).status === 200);
    return this;
  }

  /** Repeats the check until it holds. */
  async until(holds: () => Promise<boolean>): Promise<void> {
    await until(holds, { intervalMs: 1 });
  }

  async send(
    method: string,
    path: string,
    { body, headers = {}, admin = true, options = {} }: SendOptions = {},
  ): Promise<Reply> {
    const sent = body === undefined || typeof body === 'string' || Buffer.isBuffer(body) ? body : jsonText(body);
    const outgoing = request({
      host: '127.0.0.1',
      port: this.port,
      method,
      path,
      ca: this.ca.certPem,
      agent: false,
      ...(admin ? { cert: this.admin.certPem, key: this.admin.keyPem } : {}),
      headers: {
        ...(sent === undefined
          ? {}
          : { 'content-type': 'application/json', 'content-length': String(Buffer.byteLength(sent)) }),
        ...headers,
      },
      ...options,
    });
    const response = await responseTo(outgoing, sent);
    const { status, text } = await readTextResponse(response);
    const json = text.startsWith('{') && !text.includes('}\n{') ? (readJson(text) as Record<string, unknown>) : {};
    return { status, headers: response.headers, text, body: json };
  }

  async end(): Promise<void> {
    this.stop.abort(new Error('done'));
    await this.running;
  }
}
