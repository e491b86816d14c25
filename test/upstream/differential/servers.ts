import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { at } from '../../../pkg/api/behavior.ts';
import { SystemClock } from '../../../pkg/base/clock.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import type { KubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import { OptionError } from '../../../pkg/base/option-error.ts';
import { freePorts } from '../../../pkg/base/testing/free-ports.ts';
import { buildCommand } from '../oracles/api/programs.ts';
import { ControlPlane, type ControlPlaneOptions } from '../../support/control-plane/control-plane.ts';
import { type Credentials, writeCredentials } from '../../support/control-plane/credentials.ts';
import { Client } from './client.ts';
import { createFixtures } from './fixtures.ts';
import { newCaseName, Session } from './session.ts';
import { Webhook } from './webhook.ts';
import { bundledBinary } from '../../../pkg/base/testing/bundled-binary.ts';
import { binariesVersion } from './recorded-cases.ts';

const repository = path.resolve(import.meta.dirname, '../../..');

export interface SessionPair {
  readonly upstream: Session;
  readonly coxswain: Session;
}

function upstreamProgram(name: string): string {
  const variable = `${name.toUpperCase().replaceAll('-', '_')}_BIN`;
  const file = process.env[variable] ?? path.join(repository, '.cache/clients', name);
  if (!existsSync(file)) throw new OptionError(`${file} does not exist: install micromamba, or set ${variable}`);
  return path.resolve(file);
}

async function upstreamPrograms(version: KubernetesVersion): Promise<Partial<ControlPlaneOptions>> {
  if (version !== binariesVersion) return { apiserverProgram: await buildCommand('crd-server', version) };
  return {
    apiserverProgram: upstreamProgram('kube-apiserver'),
    programs: {
      'kube-controller-manager': upstreamProgram('kube-controller-manager'),
      'kube-scheduler': upstreamProgram('kube-scheduler'),
    },
    programFlags: ['--kube-api-qps=200'],
  };
}

export interface Server {
  readonly plane: ControlPlane;
  readonly client: Client;
  readonly credentials: Credentials;
}

/** Upstream's control plane, Coxswain's, and the webhook that both call. */
export class Servers {
  readonly version: KubernetesVersion;
  /** In memory if possible, where etcd's writes cost least. */
  readonly #dir = mkdtempSync(path.join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'differential-'));
  readonly #planes: ControlPlane[] = [];
  #upstream!: Server;
  #coxswain!: Server;
  #webhook: Webhook | undefined;

  constructor(version: KubernetesVersion) {
    this.version = version;
  }

  /** A server that describes the built-in kinds. */
  get catalogSource(): Client {
    return this.version === binariesVersion ? this.#upstream.client : this.#coxswain.client;
  }

  async start(): Promise<void> {
    // The processes end with this one, but their files would keep using memory.
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => this.#removeFiles());
    const programs = await upstreamPrograms(this.version);
    // This trades upstream's memory for CPU time.
    process.env['GOGC'] ??= '800';
    this.#webhook = await Webhook.start();
    this.#upstream = await this.#startServer('upstream', {
      etcdProgram: process.env['ETCD_BIN'] ?? 'etcd',
      ...programs,
    });
    const { text } = await this.#upstream.client.send({ method: 'GET', path: '/version' });
    const version = String(at(JSON.parse(text) as JsonObject, 'gitVersion'));
    if (!version.startsWith(`v${this.version}.`)) {
      throw new OptionError(`kube-apiserver is ${version}, but this test needs ${this.version}`);
    }
    this.#coxswain = await this.#startServer('coxswain', { sharedFlags: [`--emulated-version=${this.version}`] });
    await createFixtures(this.#coxswain.client);
    if (this.version === binariesVersion) await createFixtures(this.#upstream.client);
  }

  /** Controllers change objects at any time, so only the last part starts them. */
  get both(): { readonly upstream: Server; readonly coxswain: Server } {
    return { upstream: this.#upstream, coxswain: this.#coxswain };
  }

  /** Runs a case under a new name, and then deletes its objects. */
  async withSessions<T>(run: (sessions: SessionPair) => Promise<T>): Promise<T> {
    const name = newCaseName();
    const upstream = new Session(this.#upstream.client, this.#webhook as Webhook, name);
    const coxswain = new Session(this.#coxswain.client, this.#webhook as Webhook, name);
    try {
      return await run({ upstream, coxswain });
    } finally {
      await Promise.all([upstream.cleanUp(), coxswain.cleanUp()]);
      const ended = this.#planes.flatMap((plane) => plane.ended());
      if (ended.length > 0) await Promise.reject(new Error(ended.join('\n')));
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.#planes.map((plane) => plane.stop()));
    this.#webhook?.close();
    this.#removeFiles();
  }

  #removeFiles(): void {
    rmSync(this.#dir, { recursive: true, force: true, maxRetries: 3 });
  }

  async #startServer(name: string, options: Partial<ControlPlaneOptions>): Promise<Server> {
    const dir = path.join(this.#dir, name);
    const clock = new SystemClock();
    const [api = 0, etcdClient = 0, etcdPeer = 0] = await freePorts(3);
    const credentials = await writeCredentials(dir, `https://127.0.0.1:${api}`, clock.nowMs());
    const plane = new ControlPlane({
      dir,
      credentials,
      ports: { api, etcdClient, etcdPeer, controllerManager: 0, scheduler: 0 },
      bundle: bundledBinary('coxswain'),
      etcdProgram: undefined,
      apiserverFlags: ['--enable-priority-and-fairness=false'],
      // The range of a node would depend on the order of concurrent histories.
      controllers: '*,-node-ipam-controller',
      apiOnly: true,
      clock,
      ...options,
    });
    this.#planes.push(plane);
    await plane.start();
    const users = JSON.parse(readFileSync(credentials.usersFile, 'utf8')) as JsonObject;
    const client = new Client(
      api,
      readFileSync(credentials.caFile, 'utf8'),
      String(at(users, 'users', 'admin', 'token')),
    );
    return { plane, client, credentials };
  }
}
