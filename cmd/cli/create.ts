/** Translates `create`, `demo` and `fork` into a request for pkg/cluster/create.ts. */
import { advice, coxswain } from '../../pkg/base/advice.ts';
import { OptionError } from '../../pkg/base/option-error.ts';
import { readConfigFile } from '../../pkg/cluster/model/settings/config-file.ts';
import { presetNames, profiles } from '../../pkg/cluster/model/settings/profiles.ts';
import { createCluster, forkCluster, type CreatedCluster, type CreateRequest } from '../../pkg/cluster/create.ts';
import { hasRecord } from '../../pkg/cluster/model/state/cluster-record.ts';
import { defaultName } from '../../pkg/cluster/directories.ts';
import { NoDriverError } from '../../pkg/cluster/drivers/drivers.ts';
import { runDemo } from '../../pkg/cluster/operations/demo.ts';
import { demoSettings } from '../../pkg/cluster/operations/demo-settings.ts';
import { runSimulatedDemo } from '../../pkg/cluster/operations/simulated-demo.ts';
import { environmentCluster } from '../../pkg/cluster/select.ts';
import type { CommandLine } from './command-line.ts';
import { reportAccess, starting } from './reports.ts';
import { givenCluster, selectCluster } from './select-cluster.ts';
import type { Session } from './session.ts';
import { pathFlag, specOfFlags } from './spec-of-flags.ts';

/** Merges the flags into the config file. `chooseCluster` gets the name in that file. */
export function readRequest(
  line: CommandLine,
  session: Session,
  chooseCluster: (nameInFile: string | undefined) => string,
): CreateRequest {
  const file = line.text('config');
  const from = pathFlag(line, 'from');
  const options = { isRestored: from !== undefined, hasVersion: line.text('kubernetes-version') !== undefined };
  const config = file === undefined ? undefined : readConfigFile(file, options);
  const spec = specOfFlags(line, process.cwd(), config?.spec);
  for (const warning of config?.warnings ?? []) session.warn(warning);
  // A config file may come from a repository, so it must not choose a directory.
  if (config?.name !== undefined) session.clusters().directoryOf(config.name);
  const cluster = chooseCluster(config?.name);
  // "coxswain delete cluster" means the default cluster, as it does for kind.
  if (/^clusters?$/.test(cluster)) throw new OptionError(`"${cluster}" is reserved; choose another cluster name`);
  const preset = line.choice('preset', presetNames);
  return {
    cluster,
    spec,
    profile: preset && profiles[preset],
    from: from ?? config?.from,
    kubeconfig: pathFlag(line, 'kubeconfig') ?? config?.kubeconfig,
    directories: config?.directories,
    reuse: line.boolean('reuse'),
    retain: line.boolean('retain'),
    hasImages: line.boolean('has-images'),
  };
}

function requestOfCreate(line: CommandLine, session: Session): CreateRequest {
  const given = givenCluster(line, line.args[0]);
  const ofEnvironment = environmentCluster(session.clusters());
  return readRequest(line, session, (nameInFile) => given ?? nameInFile ?? ofEnvironment ?? defaultName);
}

interface Hooks {
  /** Runs before the cluster is reported. */
  readonly whenCreated?: () => Promise<void>;
  /** Runs before the last lines of the report. */
  readonly whenReported?: (cluster: CreatedCluster) => Promise<void>;
}

/** Creates a cluster, and says how to use it. */
export async function createAndReport(session: Session, request: CreateRequest, hooks: Hooks = {}): Promise<void> {
  const clusters = session.clusters();
  const location = clusters.locate(request.cluster);
  session.select(location);
  const start = async (): Promise<CreatedCluster> => {
    const cluster = await createCluster(clusters, request, session);
    await hooks.whenCreated?.();
    return cluster;
  };
  await starting(session, location, start, async (cluster) => {
    reportAccess(session, location, request);
    await hooks.whenReported?.(cluster);
  });
}

export async function create(line: CommandLine, session: Session): Promise<void> {
  if (line.text('output') !== undefined) throw new OptionError('--output: needs --exit-with-parent');
  await createAndReport(session, requestOfCreate(line, session));
}

export async function demo(line: CommandLine, session: Session): Promise<void> {
  const request = { ...requestOfCreate(line, session), reuse: true };
  const host = { ...session.host(), write: session.write };
  const exists = hasRecord(session.clusters().locate(request.cluster).stateDirectory);
  const spec = exists ? request.spec : await demoSettings(request.spec, host);
  try {
    await createAndReport(
      session,
      { ...request, spec },
      { whenReported: (cluster) => runDemo({ ...host, ...cluster }) },
    );
  } catch (err) {
    if (!(err instanceof NoDriverError) || request.spec.driver !== undefined) throw err;
    await runSimulatedDemo(host, { message: err.message, fix: err.driverFix });
  }
}

export async function fork(line: CommandLine, session: Session): Promise<void> {
  const target = line.args.at(-1);
  if (target === undefined) {
    throw new OptionError(advice`specify a name for the copy, for example ${coxswain('fork', 'second')}`);
  }
  const request = readRequest(line, session, () => target);
  const { cluster: source, clusters } = selectCluster(line, session, line.args.at(-2));
  const location = clusters.locate(target);
  const frontEnd = { warn: session.warn, onBegin: (): void => session.select(location) };
  const start = (): Promise<CreatedCluster> => forkCluster(clusters, source, request, frontEnd);
  await starting(session, location, start, async () => reportAccess(session, location, request));
}
