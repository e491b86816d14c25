// The runner's interface to a step. The action runs from a plain checkout, so it can import no npm package.
import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync } from 'node:fs';
import path from 'node:path';

/** @type {(name: string, fallback?: string) => string} */
export const input = (name, fallback = '') => process.env[`INPUT_${name.toUpperCase()}`]?.trim() || fallback;

/** @type {(name: string, fallback?: boolean) => boolean} */
export function switchInput(name, fallback = false) {
  const text = input(name, String(fallback)).toLowerCase();
  if (text !== 'true' && text !== 'false') throw new Error(`${name} must be true or false, not "${input(name)}"`);
  return text === 'true';
}

/** @type {(name: string) => string} */
export function runnerVariable(name) {
  const value = process.env[name];
  if (!value) throw new Error(`${name} is not set: this script runs only as a step of GitHub Actions`);
  return value;
}

/** @type {(name: string, value: string) => void} */
export const setOutput = (name, value) => appendFileSync(runnerVariable('GITHUB_OUTPUT'), `${name}=${value}\n`);

/**
 * The post step gets the value as the variable STATE_NAME.
 * @type {(name: string, value: string) => void}
 */
export const saveState = (name, value) => appendFileSync(runnerVariable('GITHUB_STATE'), `${name}=${value}\n`);

/**
 * Sets a variable for this step and the later ones.
 * @type {(name: string, value: string) => void}
 */
export function exportVariable(name, value) {
  appendFileSync(runnerVariable('GITHUB_ENV'), `${name}=${value}\n`);
  process.env[name] = value;
}

/** @type {(directory: string) => void} */
export function addToPath(directory) {
  appendFileSync(runnerVariable('GITHUB_PATH'), `${directory}\n`);
  process.env['PATH'] = `${directory}:${process.env['PATH']}`;
}

/** @type {(name: string) => boolean} */
export const isInstalled = (name) =>
  (process.env['PATH'] ?? '').split(':').some((directory) => existsSync(path.join(directory, name)));

/** @type {(line: string) => void} */
export const print = (line) => void process.stdout.write(`${line}\n`);

/** @type {(level: 'warning' | 'error', message: string) => void} */
export const annotate = (level, message) => print(`::${level}::${message.replace(/[%\r\n]/g, encodeURIComponent)}`);

/**
 * Runs a command, with its output in the log unless `options` say otherwise. Throws if it fails.
 * @type {(command: readonly string[], options?: import('node:child_process').SpawnSyncOptions) => string}
 */
export function run([program = '', ...args], options = {}) {
  const stdio = [options.input === undefined ? 'ignore' : 'pipe', 'inherit', 'inherit'];
  const { status, signal, error, stdout } = spawnSync(program, args, { stdio, ...options });
  if (status === 0) return String(stdout ?? '');
  const command = [path.basename(program), ...args.slice(0, 3)].join(' ');
  throw new Error(`"${command}" failed: ${error?.message ?? signal ?? `exit code ${status}`}`);
}

/** @type {typeof run} */
export const runAsRoot = (command, options) =>
  run(process.getuid?.() === 0 ? command : ['sudo', '-n', ...command], options);

/**
 * Runs a step that the job can do without. Returns undefined if it fails.
 * @type {<T>(goal: string, step: () => T | Promise<T>) => Promise<T | undefined>}
 */
export async function optionally(goal, step) {
  try {
    return await step();
  } catch (err) {
    annotate('warning', `Cannot ${goal}: ${err.message}`);
    return undefined;
  }
}

/** @type {(step: () => Promise<void>) => Promise<void>} */
export async function runStep(step) {
  try {
    await step();
  } catch (err) {
    annotate('error', err.message);
    process.exitCode = 1;
  }
}
