/** Finds out whether the client of a cluster's build engine deploys to that cluster. Docker's API does not say. */
import { realpathSync } from 'node:fs';
import path from 'node:path';
import { attempt } from '../../base/errors.ts';
import type { Environment } from '../host/host-user.ts';
import { allPids, readValue } from '../host/proc.ts';
import { currentContext, ownContext } from './user-kubeconfig.ts';

function environmentOf(pid: number): Environment {
  const variables = readValue(`/proc/${pid}/environ`).split('\0');
  const env = Object.fromEntries(variables.map((text) => [text.replace(/=[^]*/, ''), text.replace(/^[^=]*=/, '')]));
  const files = env['KUBECONFIG']?.split(path.delimiter).map((file) => file && path.resolve(`/proc/${pid}/cwd`, file));
  return { ...env, KUBECONFIG: files?.join(path.delimiter) };
}

function contextFlagOf(pid: number): string | undefined {
  return /\0--context[\0=]([^\0]+)/.exec(readValue(`/proc/${pid}/cmdline`))?.[1];
}

export class TiltCluster {
  readonly #stateDirectory: string;
  readonly #env: Environment;
  /** Tilt keeps the context with which it has started. */
  #serversByPid = new Map<number, unknown>();
  /** `env` stands in for that of a client whose process is not visible, as on macOS. */
  constructor(stateDirectory: string, env: Environment) {
    this.#stateDirectory = stateDirectory;
    this.#env = env;
  }

  /** Whether every Tilt that uses this socket, or else every `docker push`, has this cluster's context. */
  isThisCluster(socket: string): boolean {
    const commandLines = allPids().map((pid) => ({ pid, text: readValue(`/proc/${pid}/cmdline`) }));
    const clients = (pattern: RegExp): readonly number[] =>
      commandLines.filter(({ pid, text }) => pattern.test(text) && usesSocket(pid, socket)).map(({ pid }) => pid);
    const serverOfTilt = (pid: number): unknown =>
      this.#serversByPid.get(pid) ?? currentContext(environmentOf(pid), contextFlagOf(pid))?.server;
    this.#serversByPid = new Map(clients(/^([^\0]*\/)?tilt\0/).map((pid) => [pid, serverOfTilt(pid)]));
    let servers = [...this.#serversByPid.values()];
    if (servers.length === 0) servers = clients(/\0push\0/).map((pid) => currentContext(environmentOf(pid))?.server);
    if (servers.length === 0) servers = [currentContext(this.#env)?.server];
    const ownServer = ownContext(this.#stateDirectory)?.server;
    return ownServer !== undefined && servers.every((server) => server === ownServer);
  }
}

function usesSocket(pid: number, socket: string): boolean {
  const file = environmentOf(pid)['DOCKER_HOST']?.replace(/^unix:\/\//, '');
  return file !== undefined && attempt(() => realpathSync(file) === realpathSync(socket)) === true;
}
