import { featuresOfVersion } from '../../pkg/api/features/features-of-version.ts';
import { parseTime } from '../../pkg/api/meta/time.ts';
import { VirtualClock } from '../../pkg/base/clock.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { errorMessage } from '../../pkg/base/errors.ts';
import type { KubernetesVersion } from '../../pkg/base/kubernetes-version.ts';
import type { Logger } from '../../pkg/base/log.ts';
import { runMain } from '../../pkg/base/main.ts';
import { OptionError, parseOptions, type Options } from '../../pkg/base/options.ts';
import { parseKubernetesVersion } from '../../pkg/base/parse-kubernetes-version.ts';
import { setVariable } from '../../pkg/base/shell/set-variable.ts';
import { aborted } from '../../pkg/base/signals.ts';
import { UnknownController } from '../../pkg/controller/registry.ts';
import type { ControlPlaneOptions, Snapshot } from '../../pkg/libraries/embedded/control-plane.ts';
import { checkKubeconfigFile, writeKubeconfig } from '../../pkg/libraries/embedded/server/kubeconfig-file.ts';
import { checkSaveFile, writeSaveFile } from '../../pkg/libraries/embedded/server/save-file.ts';
import { controlPlaneOptions } from './options.ts';
import { ControlPlaneServer } from '../../pkg/libraries/embedded/server/control-plane-server.ts';
import { openState } from '../../pkg/libraries/saved-state/read-state.ts';

const outputs = ['text', 'json'];

async function start(...options: Parameters<typeof ControlPlaneServer.start>): Promise<ControlPlaneServer> {
  try {
    return await ControlPlaneServer.start(...options);
  } catch (err) {
    if (err instanceof UnknownController) throw new OptionError(err.message);
    if ((err as NodeJS.ErrnoException).syscall !== 'listen') throw err;
    throw new OptionError(`--port: cannot listen on 127.0.0.1:${options[0].port ?? 0}: ${errorMessage(err)}`);
  }
}

/** Returns a signal that aborts with `signal` or, with `--exit-with-parent`, when standard input closes. */
function shutdownSignal(options: Options, signal: AbortSignal): AbortSignal {
  if (!options.bool('exit-with-parent')) return signal;
  const parent = new AbortController();
  const leave = (): void => parent.abort(new Error('the parent process exited'));
  process.stdin.once('end', leave).once('close', leave).once('error', leave).resume();
  return AbortSignal.any([signal, parent.signal]);
}

/** Returns undefined for the system clock. */
function clockOf(options: Options): VirtualClock | undefined {
  const start = options.optional('start-time');
  if (!options.bool('virtual-time')) {
    if (start !== undefined) throw new OptionError('--start-time needs --virtual-time');
    return undefined;
  }
  const startMs = start === undefined ? Date.now() : parseTime(start);
  if (startMs === undefined || Number.isNaN(startMs))
    throw new OptionError(`--start-time: "${start ?? ''}" is not an RFC 3339 time such as 2026-01-31T08:00:00Z`);
  return new VirtualClock(startMs);
}

/** Reads --state, and reports each skipped object on stderr. */
async function savedState(
  options: Options,
  nowMs: number,
  version: KubernetesVersion | undefined,
): Promise<Snapshot | undefined> {
  const file = options.optional('state');
  if (file === undefined) return undefined;
  try {
    const { snapshot, leftOut } = await openState(file, nowMs, version && featuresOfVersion(version));
    for (const line of leftOut) process.stderr.write(`left out: ${line}\n`);
    return snapshot;
  } catch (err) {
    throw new OptionError(`--state: ${errorMessage(err)}`);
  }
}

function containersOf(options: Options): Pick<ControlPlaneOptions, 'containers'> {
  const containers = options.optional('containers');
  if (containers === undefined) return {};
  if (containers === 'simulated' || containers === 'simulated-strict') return { containers };
  throw new OptionError(`--containers: "${containers}" must be simulated or simulated-strict`);
}

async function run(options: Options, logger: Logger, signal: AbortSignal): Promise<void> {
  const output = options.string('output');
  if (!outputs.includes(output)) throw new OptionError(`--output: "${output}" must be one of ${outputs.join(', ')}`);
  const kubernetesVersion = parseKubernetesVersion('--kubernetes-version', options.optional('kubernetes-version'));
  const wanted = options.optional('kubeconfig');
  checkKubeconfigFile(wanted);
  const saved = options.optional('save');
  if (saved !== undefined) checkSaveFile(saved);
  if (saved !== undefined && process.platform === 'win32' && !options.bool('exit-with-parent'))
    process.stderr.write(
      'warning: on Windows, --save needs Ctrl+C, Ctrl+Break or --exit-with-parent; killing the process loses the state\n',
    );
  const end = shutdownSignal(options, signal);
  const clock = clockOf(options);
  const from = await savedState(options, clock?.nowMs() ?? Date.now(), kubernetesVersion);
  const server = await start(
    {
      kubernetesVersion,
      port: options.int('port'),
      controllers: options.list('controllers'),
      scheduler: options.bool('scheduler'),
      ...(clock !== undefined && { clock }),
      ...(from !== undefined && { from }),
      ...containersOf(options),
      ...(options.has('default-storage-class') && { defaultStorageClass: options.bool('default-storage-class') }),
      logger,
    },
    { nodes: options.int('nodes'), isForeign: from !== undefined },
  );
  const { controlPlane } = server;
  try {
    const file = writeKubeconfig(wanted, controlPlane.kubeconfig);
    try {
      const ready = { url: controlPlane.url, kubeconfig: file.path, pid: process.pid };
      process.stdout.write(
        output === 'json' ? `${JSON.stringify(ready)}\n` : `${setVariable('KUBECONFIG', file.path)}\n`,
      );
      await aborted(end);
      if (saved !== undefined) await writeSaveFile(saved, await server.save());
    } finally {
      file.remove();
    }
  } finally {
    await server.stop();
  }
}

export async function main(argv: readonly string[]): Promise<void> {
  const options = parseOptions(controlPlaneOptions, argv);
  const logger = createLogger('control-plane', options.int('v') >= 4 ? 'debug' : 'error');
  await runMain(logger, (signal) => run(options, logger, signal));
}
