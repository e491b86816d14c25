/** Finds out whether this host can run a stage. Each function returns the reason why it cannot, or undefined. */
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import {
  installed,
  linux,
  probedFeature,
  rootNamespaces,
  rootUser,
  unmetNeeds,
} from '../../../pkg/base/testing/host-features.ts';
import type { HostCheck } from '../../../pkg/cluster/host/host-check.ts';
import { variable } from './former-names.cjs';

export type Obstacle = () => string | undefined;

const builtCommand = [process.execPath, 'dist/coxswain/start.cjs'];

/** Asks `coxswain doctor`. If that crashes, the stage runs, so that a bug cannot pass for a limit of the host. */
function driverObstacle(driver: string, stateHome: string, command = builtCommand): string | undefined {
  const args = [`XDG_STATE_HOME=${stateHome}`, ...command, 'doctor', `--driver=${driver}`, '--output=json'];
  const { stdout } = spawnSync('env', args, { encoding: 'utf8' });
  if (!stdout.startsWith('{')) return undefined;
  const { drivers } = JSON.parse(stdout) as { readonly drivers: readonly { readonly checks: readonly HostCheck[] }[] };
  const failed = drivers.flatMap(({ checks }) => checks).find(({ status }) => status === 'failed');
  return failed && `needs the ${driver} driver: ${failed.detail}`;
}

export function needsPrograms(...programs: readonly string[]): Obstacle {
  return () => unmetNeeds(programs.map(installed));
}

export const needsMinitest: Obstacle = () => unmetNeeds([probedFeature('Ruby with minitest', 'ruby -rminitest -e 0')]);

/** Without any kubectl, the replay leaves out its transcripts. With another version, they would differ. */
export const needsRecordedKubectl: Obstacle = () =>
  variable('REPLAY_KUBECTL') === undefined && installed('kubectl').isPresent()
    ? unmetNeeds([installed('.cache/clients/kubectl')])
    : undefined;

/** The current user creates a cluster in the checkout. */
export const needsNodes: Obstacle = () => driverObstacle('namespaces', path.resolve('.cache'));

export const needsRootNodes: Obstacle = () =>
  unmetNeeds([rootNamespaces, ...['kubectl', 'ps', 'ip', 'ss', 'curl', 'openssl'].map(installed)]) ?? needsNodes();

/** An ordinary user creates a cluster in /var/tmp. Root simulates such a user. */
export const needsRootlessNodes: Obstacle = () => {
  if (!rootUser.isPresent()) return driverObstacle('namespaces', '/var/tmp');
  const reason = unmetNeeds([rootNamespaces, installed('ip'), installed('setpriv')]);
  if (reason !== undefined) return reason;
  const home = mkdtempSync('/var/tmp/coxswain-probe-');
  try {
    chmodSync(home, 0o755);
    const asUser = ['test/platforms/hosts/simulate.sh', home, 'user subordinate-ids', 'coxswain'];
    return driverObstacle('namespaces', home, asUser);
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
};

/** A Docker Engine is running, or test/support/docker/engine.sh can start one. */
export const needsDocker: Obstacle = () => {
  if (driverObstacle('docker', path.resolve('.cache')) === undefined) return unmetNeeds([linux, installed('curl')]);
  const programs = ['containerd', 'runc', 'iptables', 'tini-static', 'curl'].map(installed);
  const reason = unmetNeeds([rootNamespaces, ...programs]) ?? needsNodes();
  return reason && `no Docker Engine is running, and starting one ${reason}`;
};
