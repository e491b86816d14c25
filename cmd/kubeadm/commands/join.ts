import type { JsonObject } from '../../../pkg/base/json.ts';
import { parseDurationMs } from '../../../pkg/base/duration.ts';
import { ClusterSession } from '../../../pkg/kubeadm/cluster/session.ts';
import { apiVersion, type JoinConfiguration } from '../../../pkg/kubeadm/config/kinds.ts';
import { joinSettings } from '../../../pkg/kubeadm/config/load.ts';
import type { ConfigDocument } from '../../../pkg/kubeadm/config/read-documents.ts';
import { showDryRun } from '../../../pkg/kubeadm/init/init-phases.ts';
import { Discovery } from '../../../pkg/kubeadm/join/discovery.ts';
import type { JoinContext } from '../../../pkg/kubeadm/join/join-context.ts';
import { joinPhases } from '../../../pkg/kubeadm/join/join-phases.ts';
import { checkSameRun, endProgress, readProgress, writeProgress } from '../../../pkg/kubeadm/node/progress.ts';
import { phaseList, runPhases } from '../../../pkg/kubeadm/phases/phase.ts';
import { kubeadmPaths } from '../../../pkg/kubeadm/config/constants.ts';
import { ignoredChecks } from '../../../pkg/kubeadm/preflight/run-checks.ts';
import type { Invocation, KubeadmCommand } from '../command-line.ts';
import { configDocuments, given, GivenOptions } from '../../../pkg/kubeadm/commands/config-source.ts';
import type { OptionName } from '../../../pkg/kubeadm/commands/options.ts';
import { phaseOf } from '../../../pkg/kubeadm/commands/phase-arguments.ts';
import { clock, machineDefaults, printWarning, runContext, say } from '../../../pkg/kubeadm/commands/environment.ts';

/** Flags of `join` as a document with the same settings. */
export function joinDocuments(options: GivenOptions, endpoint: string | undefined): readonly ConfigDocument[] {
  const token = options.text('token');
  const controlPlane = given({
    localAPIEndpoint: given({
      advertiseAddress: options.text('apiserver-advertise-address'),
      bindPort: options.number('apiserver-bind-port'),
    }),
    certificateKey: options.text('certificate-key'),
  });
  const isControlPlane = options.flag('control-plane');
  if (controlPlane !== undefined && !isControlPlane)
    printWarning(
      '[preflight] WARNING: --control-plane is also required when passing control-plane related flags such as [certificate-key, apiserver-advertise-address, apiserver-bind-port]',
    );
  const file = options.text('discovery-file');
  const fields = given({
    discovery: given({
      bootstrapToken:
        endpoint === undefined && file !== undefined
          ? undefined
          : given({
              apiServerEndpoint: endpoint,
              token: options.text('discovery-token') ?? token,
              caCertHashes: options.list('discovery-token-ca-cert-hash'),
              unsafeSkipCAVerification: options.flag('discovery-token-unsafe-skip-ca-verification') || undefined,
            }),
      file: file === undefined ? undefined : { kubeConfigPath: file },
      tlsBootstrapToken: options.text('tls-bootstrap-token') ?? token,
    }),
    controlPlane: isControlPlane ? (controlPlane ?? {}) : undefined,
  });
  return [{ apiVersion, kind: 'JoinConfiguration', fields: fields ?? {} }];
}

function comparable({ nodeRegistration, discovery, controlPlane }: JoinConfiguration): JsonObject {
  const { ignorePreflightErrors: _, ...registration } = nodeRegistration;
  const { certificateKey: __, ...place } = controlPlane ?? {};
  return JSON.parse(
    JSON.stringify({
      registration,
      endpoint: discovery.bootstrapToken?.apiServerEndpoint ?? discovery.file?.kubeConfigPath,
      ...(controlPlane !== undefined && { controlPlane: place }),
    }),
  ) as JsonObject;
}

async function joinContext(invocation: Invocation, endpoint: string | undefined): Promise<JoinContext> {
  const options = new GivenOptions(invocation);
  const join = joinSettings(
    configDocuments(invocation, 'JoinConfiguration', (found) => joinDocuments(found, endpoint)),
    machineDefaults(),
  );
  const dryRun = options.flag('dry-run') || join.dryRun === true;
  const context = await runContext('join', { dryRun, patches: options.text('patches') ?? join.patches?.directory });
  const before = await readProgress(context.files);
  return {
    ...context,
    join,
    discovery: new Discovery(join, context),
    session: new ClusterSession({
      files: context.files,
      clock,
      say,
      dryRun,
      timeoutMs: parseDurationMs(join.timeouts.kubernetesAPICall),
    }),
    nodeIp: options.text('node-ip'),
    resumed: before !== undefined,
    ignoredChecks: ignoredChecks(options.list('ignore-preflight-errors'), join.nodeRegistration.ignorePreflightErrors),
    begin: async () => {
      if (dryRun) return;
      checkSameRun(before, 'join', comparable(join));
      if (before !== undefined) say('[join] Going on with the join that was ended in the middle');
      await writeProgress(context.files, { command: 'join', settings: comparable(join), secrets: {} });
    },
  };
}

const workerDone = `
This node has joined the cluster:
* Certificate signing request was sent to apiserver and a response was received.
* The Kubelet was informed of the new secure connection details.

Run 'kubectl get nodes' on the control-plane to see this node join the cluster.
`;

const controlPlaneDone = (etcd: string): string => `
This node has joined the cluster and a new control plane instance was created:

* Certificate signing request was sent to apiserver and approval was received.
* The Kubelet was informed of the new secure connection details.
* Control plane label and taint were applied to the new node.
* The Kubernetes control plane instances scaled up.
${etcd}
To start administering your cluster from this node, you need to run the following as a regular user:

	mkdir -p $HOME/.kube
	sudo cp -i ${kubeadmPaths.adminConf} $HOME/.kube/config
	sudo chown $(id -u):$(id -g) $HOME/.kube/config

Run 'kubectl get nodes' to see this node join the cluster.
`;

function close({ session, discovery }: JoinContext): void {
  session.close();
  discovery.close();
}

async function runJoin(invocation: Invocation): Promise<void> {
  const context = await joinContext(invocation, invocation.args[0]);
  const skip = new GivenOptions(invocation).list('skip-phases');
  try {
    await runPhases(joinPhases, context, { skip: skip.length > 0 ? skip : (context.join.skipPhases ?? []) });
  } finally {
    close(context);
  }
  if (context.dryRun) {
    await showDryRun(context);
    return;
  }
  await endProgress(context.files);
  const { cluster } = await context.discovery.find();
  const stacked =
    cluster.etcd.external === undefined ? '* A new etcd member was added to the local/stacked etcd cluster.\n' : '';
  say(context.join.controlPlane === undefined ? workerDone : controlPlaneDone(stacked));
}

async function runJoinPhase(invocation: Invocation): Promise<void> {
  const { path, rest } = phaseOf(joinPhases, invocation.args, 'kubeadm join phase');
  const context = await joinContext(invocation, rest[0]);
  try {
    await runPhases(joinPhases, { ...context, begin: () => Promise.resolve() }, { only: [path] });
  } finally {
    close(context);
  }
  if (context.dryRun) await showDryRun(context);
}

const flags: readonly OptionName[] = [
  'apiserver-advertise-address',
  'apiserver-bind-port',
  'certificate-key',
  'config',
  'control-plane',
  'cri-socket',
  'discovery-file',
  'discovery-token',
  'discovery-token-ca-cert-hash',
  'discovery-token-unsafe-skip-ca-verification',
  'dry-run',
  'ignore-preflight-errors',
  'node-ip',
  'node-name',
  'patches',
  'timeout',
  'tls-bootstrap-token',
  'token',
];

export const joinCommands: readonly KubeadmCommand[] = [
  {
    words: ['join'],
    prose: 'Makes this machine a node of a cluster.',
    details: `Phases:\n\n${phaseList(joinPhases)}`,
    usage: 'HOST:PORT',
    argsMax: 1,
    flags: [...flags, 'skip-phases'],
    run: runJoin,
  },
  {
    words: ['join', 'phase'],
    prose: 'Runs one phase of join, or a group of them.',
    details: `Phases:\n\n${phaseList(joinPhases)}`,
    usage: 'PHASE [SUBPHASE|all] [HOST:PORT]',
    argsMax: 3,
    flags,
    run: runJoinPhase,
  },
];
