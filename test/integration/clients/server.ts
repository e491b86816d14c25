import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { defaultKubernetesVersion, type KubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import { ControlPlane, type ControlPlaneOptions } from '../../support/control-plane/control-plane.ts';
import { writeCredentials } from '../../support/control-plane/credentials.ts';
import { freePorts } from '../../../pkg/base/testing/free-ports.ts';

export const root = path.resolve(import.meta.dirname, '../../..');

export interface Server {
  readonly kubeconfig: string;
  /** A temporary directory, which is removed with the server. */
  readonly directory: string;
  stop(): Promise<void>;
}

/**
 * Starts the server under test: a cluster in a container with CLIENTS_SERVER=container, or else processes on loopback.
 */
export async function startServer(version: KubernetesVersion = defaultKubernetesVersion): Promise<Server> {
  const directory = mkdtempSync(path.join(tmpdir(), 'coxswain-clients-'));
  return process.env['CLIENTS_SERVER'] === 'container'
    ? startContainer(directory, version)
    : startProcesses(directory, version);
}

async function startContainer(directory: string, version: KubernetesVersion): Promise<Server> {
  const { CoxswainContainer } = await import('../../../pkg/libraries/testcontainers/library.ts');
  const cluster = await new CoxswainContainer().withKubernetesVersion(version).start();
  const kubeconfig = path.join(directory, 'kubeconfig');
  writeFileSync(kubeconfig, cluster.kubeConfig);
  return {
    kubeconfig,
    directory,
    stop: async () => {
      await cluster.stop();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** Starts a control plane without nodes. `programs` replace our components. */
export async function startProcesses(
  directory: string,
  version: KubernetesVersion,
  programs: ControlPlaneOptions['programs'] = {},
): Promise<Server> {
  const bundle = path.join(root, 'dist/coxswain.cjs');
  if (!existsSync(bundle)) throw new Error('dist/coxswain.cjs is missing: run "make build"');
  const clock = new SystemClock();
  const [api = 0, etcdClient = 0, etcdPeer = 0, controllerManager = 0, scheduler = 0] = await freePorts(5);
  const credentials = await writeCredentials(path.join(directory, 'pki'), `https://127.0.0.1:${api}`, clock.nowMs());
  const hasOtherPrograms = Object.keys(programs).length > 0;
  const versionFlag = `--emulated-version=${version}`;
  const controlPlane = new ControlPlane({
    dir: directory,
    credentials,
    bundle,
    clock,
    ports: { api, etcdClient, etcdPeer, controllerManager, scheduler },
    etcdProgram: undefined,
    // Upstream's programs cannot emulate a later version than their own.
    apiserverFlags: hasOtherPrograms ? [versionFlag] : [],
    sharedFlags: hasOtherPrograms ? [] : [versionFlag],
    programs,
  });
  await controlPlane.start();
  return {
    kubeconfig: credentials.adminKubeconfig,
    directory,
    stop: async () => {
      const ended = controlPlane.ended();
      await controlPlane.stop();
      rmSync(directory, { recursive: true, force: true });
      if (ended.length > 0) throw new Error(`during the test, ${ended.join('; ')}`);
    },
  };
}

/** Returns the path of a client that `make deps` downloads; undefined when it is missing. */
export function fetched(name: string): string | undefined {
  const file = path.join(root, '.cache/clients', name);
  return existsSync(file) ? file : undefined;
}

export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a command until it exits. Never rejects, because a failure is part of the outcome. */
export function run(
  program: string,
  args: readonly string[],
  options: { readonly cwd?: string; readonly env?: Readonly<Record<string, string>>; readonly input?: string } = {},
): Promise<Outcome> {
  return new Promise((resolve) => {
    const child = execFile(
      program,
      args,
      { cwd: options.cwd, env: { ...process.env, ...options.env }, timeout: 120_000, maxBuffer: 64 * 1024 * 1024 },
      (err, stdout, stderr) => {
        const code = err === null ? 0 : typeof err.code === 'number' ? err.code : 1;
        resolve({ code, stdout, stderr });
      },
    );
    child.stdin?.on('error', () => undefined).end(options.input ?? '');
  });
}
