/**
 * systemd stops a user's service manager, with all of its scopes, ten seconds after the last logout. Lingering prevents
 * that. By default, polkit lets each user enable it, but a minimal server has no polkit.
 */
import { existsSync } from 'node:fs';
import { formatAdvice } from '../../base/advice.ts';
import { stateFiles } from '../model/state/layout.ts';
import { delegatedScope, delegationProblem, hasUserManager, isBelowUserManager } from './cgroup-support.ts';
import type { HostCheck } from './host-check.ts';
import { runCommand } from './run-command.ts';
import type { Command } from './toolbox.ts';
import { isRoot, userName } from './user-namespace.ts';

const name = 'logout';
const timeoutMs = 5_000;

const isLingering = (): boolean => existsSync(`/var/lib/systemd/linger/${userName()}`);

/** Returns the output, or undefined if the command is missing or fails. */
async function ask(program: string, ...args: readonly string[]): Promise<string | undefined> {
  const result = await runCommand(program, args, { signal: AbortSignal.timeout(timeoutMs) }).catch(() => undefined);
  return result?.code === 0 ? result.stdout : undefined;
}

/** Without the service manager, a cluster stays in the login session, which outlives a logout on most hosts. */
async function needsLingering(): Promise<boolean> {
  if (isRoot() || !hasUserManager() || isLingering()) return false;
  if (delegationProblem() === undefined || isBelowUserManager()) return true;
  return (await ask('loginctl', 'show-user', '--property=KillUserProcesses'))?.includes('=yes') === true;
}

function endsAtLogout(): HostCheck {
  return {
    name,
    status: 'warning',
    detail: 'systemd ends your clusters when you log out, and you may not enable lingering yourself',
    fix: `run "sudo loginctl enable-linger ${userName()}"`,
  };
}

/** Tells whether a start could enable lingering, if a cluster needs it. It changes nothing. */
export async function logoutCheck(): Promise<HostCheck | undefined> {
  if (!(await needsLingering())) return undefined;
  const action = ['--action-id', 'org.freedesktop.login1.set-self-linger'];
  if ((await ask('pkcheck', ...action, '--process', `${process.pid}`)) === undefined) return endsAtLogout();
  return { name, status: 'ok', detail: 'a start enables lingering, so that clusters keep running after you log out' };
}

/** Enables lingering if a cluster needs it. Returns a line for the user if that has changed the host, or has failed. */
export async function outliveLogout(stateDirectory: string): Promise<string | undefined> {
  if (!(await needsLingering())) return undefined;
  // A temporary cluster ends with its owner, so it is no reason to change the host.
  if (stateFiles.record.read(stateDirectory)?.owner !== undefined) return undefined;
  if ((await ask('loginctl', '--no-ask-password', 'enable-linger', userName())) !== undefined) {
    return 'Enabled lingering, so that clusters keep running after you log out. "loginctl disable-linger" undoes this.';
  }
  const { detail, fix = '' } = endsAtLogout();
  return `Warning: ${detail}; ${formatAdvice(fix)}`;
}

/** Returns a prefix that takes a long-running command out of the login session or terminal, which may end it. */
export function lastingScope(): readonly string[] {
  if (isRoot() || !hasUserManager()) return [];
  return isLingering() || delegationProblem() === undefined ? delegatedScope() : [];
}

export function lastingCommand(command: Command): Command {
  const [program, ...args] = lastingScope();
  return program === undefined ? command : [program, ...args, ...command];
}
