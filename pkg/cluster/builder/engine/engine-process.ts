import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { request as httpRequest } from 'node:http';
import path from 'node:path';
import type { Writable } from 'node:stream';
import { must } from '../../../base/assert.ts';
import { canConnect } from '../../../base/http/can-connect.ts';
import { responseTo } from '../../../base/http/client-response.ts';
import { atimeOptions } from '../../host/atime-options.ts';
import { poll } from '../../host/poll.ts';
import { pathInToolbox, Toolbox } from '../../host/toolbox.ts';
import { BuildCache, cacheParts } from '../build-cache.ts';
import { builderSockets } from '../socket-paths.ts';
import type { EngineStore } from '../store/engine-store.ts';
import { sendFiles, type BuilderFiles } from '../toolbox-files.ts';

export interface EngineLaunch {
  readonly stateDirectory: string;
  readonly deployDirectory: string;
  readonly programs: string;
  readonly store: EngineStore;
  /** A short path of the directory of the sockets. */
  readonly sockets: string;
  /** The PID 1 of the cluster's sandbox, and that of the node whose network RUN steps use. */
  readonly pids: readonly [sandbox: number, node: number];
  readonly files: BuilderFiles;
}

/** dockerd and its containerd. They end with this process, and with the cluster. */
export interface EngineProcess {
  /** A process in the engine's network namespace. */
  readonly pid: number;
  isRunning(): boolean;
  /** Resolves when all processes have ended. */
  stop(): Promise<void>;
}

const startMsMax = 120_000;

function engineCommand({ deployDirectory, programs, store, pids }: EngineLaunch, cache: BuildCache): readonly string[] {
  const namespaces = ['--pid', '--ipc', '--uts', '--cgroup', '--mount', '--propagation=slave'];
  const mountOptions = (type: 'proc' | 'sysfs'): string => `nosuid,nodev,noexec,${atimeOptions(type)}`;
  return [
    // In the network of the host or of a node, dockerd would take over the bridge of another Docker.
    ...['unshare', '--net', '--'],
    ...['nsenter', `--pid=/proc/${pids[0]}/ns/pid`, '--'],
    ...['unshare', ...namespaces, '--fork', '--kill-child', '--'],
    ...['env', `PROC_OPTIONS=${mountOptions('proc')}`, `SYSFS_OPTIONS=ro,${mountOptions('sysfs')}`],
    ...['bash', pathInToolbox(path.join(deployDirectory, 'images/build-engine.sh'))],
    `/proc/${pids.join('/root/proc/')}/ns/net`,
    ...[programs, store.data, cache.pathOf(cacheParts.sockets)].map(pathInToolbox),
  ];
}

async function responds(socketPath: string): Promise<boolean> {
  const request = httpRequest({ socketPath, path: '/_ping', agent: false, signal: AbortSignal.timeout(startMsMax) });
  const response = await responseTo(request).catch(() => undefined);
  return response?.resume().statusCode === 200;
}

/** Resolves when dockerd responds. The output of the daemons goes to that of this process. */
export async function startEngineProcess(launch: EngineLaunch): Promise<EngineProcess> {
  const { stateDirectory, sockets, files } = launch;
  const cache = new BuildCache(stateDirectory);
  const toolbox = new Toolbox(stateDirectory);
  for (const name of [builderSockets.containerd, builderSockets.dockerd]) {
    // The daemons of a service that was killed may still be stopping.
    await poll(async () => !(await canConnect({ path: path.join(sockets, name) })), startMsMax, 50);
    await rm(path.join(sockets, name), { force: true });
  }

  const [program, ...args] = toolbox.command(engineCommand(launch, cache));
  const child = spawn(program, args, { cwd: '/', env: {}, stdio: ['pipe', 'inherit', 'inherit', 'pipe'] });
  await once(child, 'spawn');
  const exit = once(child, 'exit');
  sendFiles(files, child.stdio[3] as Writable);
  const isRunning = (): boolean => child.exitCode === null && child.signalCode === null;
  const stop = async (): Promise<void> => {
    child.stdin?.destroy();
    await exit;
  };

  const dockerd = path.join(sockets, builderSockets.dockerd);
  await poll(() => !isRunning() || responds(dockerd), startMsMax, 25);
  if (!(await responds(dockerd))) {
    await stop();
    throw new Error('dockerd has exited, or does not respond');
  }
  return { pid: must(child.pid, 'a process that has started has a PID'), isRunning, stop };
}
