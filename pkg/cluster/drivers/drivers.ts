/** Maps the names of drivers to their code. No other module chooses by a driver's name. */
import { advice, type Advice, coxswain, joinAdvice } from '../../base/advice.ts';
import { dockerChecks, engineLogoutCheck } from './docker/host-checks.ts';
import { fixCommand, isUsable, type HostCheck } from '../host/host-check.ts';
import { logoutCheck } from '../host/lingering.ts';
import { podLimitChecks } from '../host/pod-limits.ts';
import { userCacheWarning } from '../host/user-cache.ts';
import { namespaceHostChecks, subordinateIdsCheck } from '../host/namespace-checks.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { vagrantChecks } from './vagrant/host-checks.ts';
import { checkSpec, supportsSettings, type ClusterSpec } from '../model/settings/cluster-spec.ts';
import { EngineObjects } from './docker/engine-objects.ts';
import type { ClusterBackend, BackendContext } from './backend.ts';
import { NamespacesBackend } from './namespaces/backend/namespaces-backend.ts';
import { DockerBackend } from './docker/docker-backend.ts';
import { driverTraits, requireFeature, type DriverName } from '../model/contracts/driver-features.ts';
import { vagrantBackend } from './vagrant/vagrant-backend.ts';

export async function openBackend(context: BackendContext): Promise<ClusterBackend> {
  switch (context.spec.driver) {
    case 'namespaces':
      return new NamespacesBackend(context);
    case 'docker':
      return new DockerBackend(context, await EngineObjects.connect(context.stateDirectory));
    case 'vagrant':
      return vagrantBackend(context);
  }
}

/** The drivers that `coxswain create` tries, in order. Vagrant is slow, so it is used only on request. */
export const automaticDrivers = ['namespaces', 'docker'] as const;

export type DriverCheck = (driver: DriverName, stateDirectory: string) => Promise<readonly HostCheck[]>;

/** Checks whether this host and this user meet the requirements of a driver, for a cluster in `stateDirectory`. */
async function checkDriver(driver: DriverName, stateDirectory: string): Promise<readonly HostCheck[]> {
  return { namespaces: () => namespaceHostChecks(stateDirectory), docker: dockerChecks, vagrant: vagrantChecks }[
    driver
  ]();
}

/** Adds the limits for many pods, which few clusters reach, and what a start reports only when it meets it. */
export async function checkDriverAndLimits(driver: DriverName, stateDirectory: string): Promise<readonly HostCheck[]> {
  const checks = await checkDriver(driver, stateDirectory);
  if (driver === 'vagrant' || !isUsable(checks)) return checks;
  const ofDriver = driver === 'docker' ? [await engineLogoutCheck()] : [await logoutCheck(), ...podLimitChecks()];
  return [...checks, ...ofDriver, userCacheWarning(process.env)].filter((check) => check !== undefined);
}

interface CheckedDriver {
  readonly name: DriverName;
  readonly checks: readonly HostCheck[];
}

function lacksUsers({ name, status }: HostCheck): boolean {
  return name === subordinateIdsCheck && status !== 'ok';
}

function isComplete({ checks }: CheckedDriver): boolean {
  return isUsable(checks) && !checks.some(lacksUsers);
}

/** Returns the first driver that can run containers as any user, or else the first that works. */
export function bestDriver(drivers: readonly CheckedDriver[]): CheckedDriver | undefined {
  return drivers.find(isComplete) ?? drivers.find(({ checks }) => isUsable(checks));
}

export interface DriverChoice {
  readonly driver: DriverName;
  /** The chosen driver's host checks, none of which has failed. */
  readonly checks: readonly HostCheck[];
  /** Why each preferred driver was skipped. */
  readonly skipped: readonly string[];
}

export function driverTitle(driver: DriverName): string {
  const { nodeKind, isSelfContained } = driverTraits[driver];
  return `${driver} (${nodeKind}${isSelfContained && process.getuid?.() !== 0 ? ', rootless' : ''})`;
}

/** Returns one warning for all features that the chosen driver lacks on this host. */
export function hostWarning({ checks }: DriverChoice): Advice | undefined {
  const warnings = checks.filter(({ status }) => status === 'warning');
  if (warnings.length === 0) return undefined;
  const lines: Advice[] = [
    'the cluster has these limits on this host:',
    ...warnings.map(({ detail }) => `- ${detail}`),
  ];
  const command = fixCommand(warnings);
  if (command !== undefined) lines.push(`Run this, and then stop and start the cluster:\n    ${command}`);
  if (warnings.some(({ rootCommand }) => rootCommand === undefined)) {
    lines.push(advice`${coxswain('doctor')} explains the ${command === undefined ? 'fix' : 'other fixes'}.`);
  }
  return joinAdvice(lines, '\n  ');
}

/** Aligns the further lines of an error with its first one, which follows "failed: ". */
const nextLine = '\n        ';

/** This host does not meet the requirements of any driver that was tried. */
export class NoDriverError extends ClusterError {
  /** The part of `fix` that makes a driver work. */
  readonly driverFix: Advice;
  constructor(causes: readonly string[], fixes: readonly Advice[]) {
    super(
      'missing-program',
      ['no driver can create this cluster on this host', ...causes].join(nextLine),
      joinAdvice(
        [...fixes, 'without a driver: "coxswain control-plane" serves the API, but runs no real containers'],
        nextLine,
      ),
    );
    this.driverFix = joinAdvice(fixes, nextLine);
  }
}

/** Returns the driver that `spec` names, or else the best one that supports it. Throws when that one cannot work. */
export async function chooseDriver(
  spec: ClusterSpec & { readonly from?: string | undefined },
  stateDirectory: string,
  check: DriverCheck = checkDriver,
): Promise<DriverChoice> {
  checkSpec(spec);
  if (spec.driver !== undefined && spec.from !== undefined) requireFeature({ driver: spec.driver }, '--from');
  const fits = (driver: DriverName): boolean =>
    supportsSettings(driver, spec) && (spec.from === undefined || driverTraits[driver].hasFeatures);
  const candidates = spec.driver === undefined ? automaticDrivers.filter(fits) : [spec.driver];
  const checked: CheckedDriver[] = [];
  for (const name of candidates) {
    checked.push({ name, checks: await check(name, stateDirectory) });
    if (checked.some(isComplete)) break;
  }
  const best = bestDriver(checked);
  const skipped: string[] = [];
  const fixes: Advice[] = [];
  for (const { name: driver, checks } of checked) {
    if (driver === best?.name) return { driver, checks, skipped };
    const obstacles = isUsable(checks) ? checks.filter(lacksUsers) : checks.filter(({ status }) => status === 'failed');
    for (const { name, detail, fix } of obstacles) {
      skipped.push(name === driver ? `${driver}: ${detail}` : `${driver}: ${name}: ${detail}`);
      if (fix !== undefined) fixes.push(advice`${driver}: ${fix}`);
    }
  }
  throw new NoDriverError(skipped, fixes);
}
