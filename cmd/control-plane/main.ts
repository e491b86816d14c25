import { accessSync, constants, existsSync, statSync } from 'node:fs';
import path from 'node:path';
import { parseTime } from '../../pkg/api/meta/time.ts';
import { VirtualClock } from '../../pkg/base/clock.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { errorMessage } from '../../pkg/base/errors.ts';
import type { Logger } from '../../pkg/base/log.ts';
import { runMain } from '../../pkg/base/main.ts';
import { OptionError, parseOptions, type Options } from '../../pkg/base/options.ts';
import { setVariable } from '../../pkg/base/set-variable.ts';
import { replaceFile } from '../../pkg/base/replace-file.ts';
import { aborted } from '../../pkg/base/signals.ts';
import { UnknownController } from '../../pkg/controller/registry.ts';
import type { Snapshot } from '../../pkg/embedded/control-plane.ts';
import { checkKubeconfigFile, writeKubeconfig } from '../../pkg/embedded/server/kubeconfig-file.ts';
import { controlPlaneOptions } from './options.ts';
import { ControlPlaneServer } from '../../pkg/embedded/server/control-plane-server.ts';
import { readSavedState } from '../../pkg/embedded/state/read-state.ts';

const outputs = ['text', 'json'];

async function start(...options: Parameters<typeof ControlPlaneServer.start>): Promise<ControlPlaneServer> {
  try {
    return await ControlPlaneServer.start(...options);
  } catch (err) {
    if (err instanceof UnknownController) throw new OptionError(err.message);
    if ((err as NodeJS.ErrnoException).syscall !== 'listen') throw err;
    throw new OptionError(`--port: 127.0.0.1:${options[0].port ?? 0} cannot be listened on: ${errorMessage(err)}`);
  }
}

/** Aborts with `signal`, and with `--exit-with-parent` when the standard input ends. */
function endOf(options: Options, signal: AbortSignal): AbortSignal {
  if (!options.bool('exit-with-parent')) return signal;
  const parent = new AbortController();
  const leave = (): void => parent.abort(new Error('the parent is gone'));
  process.stdin.once('end', leave).once('close', leave).once('error', leave).resume();
  return AbortSignal.any([signal, parent.signal]);
}

/** Undefined: the time of day. */
function clockOf(options: Options): VirtualClock | undefined {
  const start = options.optional('start-time');
  if (!options.bool('virtual-time')) {
    if (start !== undefined) throw new OptionError('--start-time needs --virtual-time');
    return undefined;
  }
  const startMs = start === undefined ? Date.now() : parseTime(start);
  if (startMs === undefined || Number.isNaN(startMs))
    throw new OptionError(`--start-time: "${start ?? ''}" is not a time such as 2026-01-31T08:00:00Z`);
  return new VirtualClock(startMs);
}

/** Says on stderr what is left out: no object is lost in silence. */
function savedState(options: Options, nowMs: number): Snapshot | undefined {
  const file = options.optional('state');
  if (file === undefined) return undefined;
  try {
    const { snapshot, leftOut } = readSavedState(file, nowMs);
    for (const line of leftOut) process.stderr.write(`left out: ${line}\n`);
    return snapshot;
  } catch (err) {
    throw new OptionError(`--state: ${errorMessage(err)}`);
  }
}

/** Rejects at the start what would otherwise lose the state at the end. */
function checkSaveFile(file: string): void {
  const directory = path.dirname(path.resolve(file));
  if (!existsSync(directory)) throw new OptionError(`--save: there is no folder ${directory}`);
  try {
    if (file.endsWith('/') || statSync(file, { throwIfNoEntry: false })?.isFile() === false)
      throw new Error('it is not a regular file');
    accessSync(directory, constants.W_OK);
  } catch (err) {
    throw cannotSave(file, err);
  }
}

function cannotSave(file: string, cause: unknown): OptionError {
  return new OptionError(`--save: ${file} cannot be written: ${errorMessage(cause)}`);
}

async function save(file: string, plane: ControlPlaneServer): Promise<void> {
  await replaceFile(file, await plane.save(), { mode: 0o600 }).catch((err: unknown) => {
    throw cannotSave(file, err);
  });
}

async function run(options: Options, logger: Logger, signal: AbortSignal): Promise<void> {
  const output = options.string('output');
  if (!outputs.includes(output)) throw new OptionError(`--output: "${output}" is none of ${outputs.join(', ')}`);
  const wanted = options.optional('kubeconfig');
  checkKubeconfigFile(wanted);
  const saved = options.optional('save');
  if (saved !== undefined) checkSaveFile(saved);
  if (saved !== undefined && process.platform === 'win32' && !options.bool('exit-with-parent'))
    process.stderr.write(
      'warning: on Windows, --save needs Ctrl+C, Ctrl+Break or --exit-with-parent: a kill loses the state\n',
    );
  const end = endOf(options, signal);
  const clock = clockOf(options);
  const from = savedState(options, clock?.nowMs() ?? Date.now());
  const plane = await start(
    {
      port: options.int('port'),
      controllers: options.list('controllers'),
      scheduler: options.bool('scheduler'),
      ...(clock !== undefined && { clock }),
      ...(from !== undefined && { from }),
      logger,
    },
    { nodes: options.int('nodes'), isForeign: from !== undefined },
  );
  const { controlPlane } = plane;
  try {
    const file = writeKubeconfig(wanted, controlPlane.kubeconfig);
    try {
      const ready = { url: controlPlane.url, kubeconfig: file.path, pid: process.pid };
      process.stdout.write(
        output === 'json' ? `${JSON.stringify(ready)}\n` : `${setVariable('KUBECONFIG', file.path)}\n`,
      );
      await aborted(end);
      if (saved !== undefined) await save(saved, plane);
    } finally {
      file.remove();
    }
  } finally {
    await plane.stop();
  }
}

export async function main(argv: readonly string[]): Promise<void> {
  const options = parseOptions(controlPlaneOptions, argv);
  const logger = createLogger('control-plane', options.int('v') >= 4 ? 'debug' : 'error');
  await runMain(logger, (signal) => run(options, logger, signal));
}
