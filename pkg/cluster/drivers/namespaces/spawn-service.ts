import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, existsSync, openSync, realpathSync, rmSync } from 'node:fs';
import path from 'node:path';
import type { Stream } from 'node:stream';
import { must } from '../../../base/assert.ts';
import { enterCommand } from './namespace-node.ts';
import { lastingCommand } from '../../host/lingering.ts';
import { currentRootfs, withOwnLibraries } from '../../host/rootfs.ts';
import { sandboxPid, type SandboxPaths } from '../../host/sandbox-process.ts';
import { standardPath, Toolbox, type Command } from '../../host/toolbox.ts';
import { binFiles, cacheOf, sandboxFiles, sandboxLog, type SandboxLog } from '../../model/state/layout.ts';
import { hostServiceEnvironment, inheritOnly } from '../../host/cluster-environment.ts';
import type { Environment } from '../../host/host-user.ts';

function rootfsOf(paths: SandboxPaths): string {
  return realpathSync(currentRootfs(cacheOf(path.dirname(paths.root))));
}

/** Returns the command that runs a script of deploy/node outside the sandbox. */
function scriptOnHost(paths: SandboxPaths, script: string): Command {
  return [path.join(rootfsOf(paths), 'usr/bin/busybox'), 'sh', path.join(paths.scripts, script)];
}

function spawnDetached(
  paths: SandboxPaths,
  name: SandboxLog,
  command: Command,
  env: Environment,
  fds: readonly (number | Stream | 'pipe')[] = [],
): ChildProcess {
  const [program, ...args] = lastingCommand(command);
  const log = openSync(sandboxLog(paths.root, name), 'a');
  const stdio = ['ignore' as const, log, log, ...fds];
  const child = spawn(program, args, { detached: true, stdio, env });
  child.unref();
  closeSync(log);
  return child;
}

/**
 * Starts `coxswain ARGS` in the sandbox, with its output in NAME.log, and restarts it if it exits. It inherits `fds` as
 * descriptors 4 and up. Descriptor 3 is its channel to the port opener, which `openHostPorts` uses.
 */
export function spawnInSandbox(
  paths: SandboxPaths,
  name: SandboxLog,
  args: readonly string[],
  fds: readonly number[] = [],
): void {
  // requireServices waits for the new one.
  rmSync(sandboxFiles.apiSocket.pathIn(paths.root), { force: true });
  const service = ['sh', path.join(paths.scripts, 'restart.sh'), path.join(paths.bin, 'coxswain'), ...args];
  const command = enterCommand(paths, [sandboxPid(paths.root) ?? 0], service);
  const openerCommand: Command = [
    ...scriptOnHost(paths, 'await-request.sh'),
    // Unlike the host's Node.js, the nodes' is in memory anyway.
    ...withOwnLibraries(rootfsOf(paths), 'usr/bin/node'),
    path.join(binFiles.programs.pathIn(paths.bin), 'listen.cjs'),
    '--serve',
  ];
  // The forwarder finds the user's other clusters through these two.
  const env = { ...inheritOnly('HOME', 'XDG_STATE_HOME'), PATH: standardPath, LC_ALL: 'C.UTF-8' };
  const opener = spawnDetached(paths, name, openerCommand, env, ['pipe']);
  const channel = must(opener.stdio[3], 'the opener has a pipe');
  try {
    spawnDetached(paths, name, command, { ...env, NODE_CHANNEL_FD: '3' }, [channel, ...fds]);
  } finally {
    channel.destroy();
  }
}

/**
 * Starts `coxswain ARGS` with the host's network, files and Node.js and the user's environment, but in the sandbox's
 * PID namespace, so that it exits with the cluster.
 */
export function spawnOnHost(paths: SandboxPaths, name: SandboxLog, args: readonly string[]): void {
  const pid = sandboxPid(paths.root) ?? 0;
  const start = path.join(binFiles.programs.pathIn(paths.bin), 'start.cjs');
  const program = [process.execPath, existsSync(start) ? start : binFiles.bundle.pathIn(paths.bin), ...args];
  const stateDirectory = path.dirname(paths.root);
  const service = [...scriptOnHost(paths, 'restart.sh'), ...program];
  spawnDetached(
    paths,
    name,
    new Toolbox(stateDirectory).enter(pid, ['pid'], service),
    hostServiceEnvironment(process.env),
  );
}
