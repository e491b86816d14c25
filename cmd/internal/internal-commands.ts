import type { Options } from '../../pkg/base/options.ts';
import { handOverPorts } from '../../pkg/cluster/network/forwarding/forward-listen.ts';
import type { TunnelPlan } from '../../pkg/cluster/network/tunnel/tunnel-plan.ts';

const serve = async (options: Options): Promise<void> => (await import('./services.ts')).serve(options);

/** The subcommands of `coxswain internal`. They are not for users, and can change in any release. */
export const internalCommands: Readonly<Record<string, (options: Options) => Promise<void>>> = {
  'browser-link': async () => (await import('./browser-link.ts')).serveBrowserLink(),
  'build-images': async (options) => (await import('./build-images.ts')).buildAllImages(options.optional('state-dir')),
  'checkpoint-agent': async ({ args: [, nodeName = '', criSocket] }) =>
    (await import('../../pkg/node/checkpoint/agent/run-agent.ts')).runCheckpointAgent(nodeName, criSocket),
  forward: serve,
  'export-images': async (options) =>
    (await import('../../pkg/cluster/images/store/export-images.ts')).exportImages(
      options.args.slice(1),
      process.stdout,
    ),
  listen: (options) => handOverPorts(options.args.slice(1)),
  'stop-pods': async (options) =>
    (await import('../../pkg/node/shutdown/run-stop-pods.ts')).runStopPods(options.args[1]),
  uplink: serve,
  'keep-tunnel': async ({ args: [, plan = ''] }) =>
    (await import('../../pkg/cluster/network/tunnel/tunnel-process.ts')).runTunnel(JSON.parse(plan) as TunnelPlan),
  reap: async ({ args: [, stateDirectory = '', owner = ''] }) =>
    (await import('../../pkg/cluster/temporary/reaper.ts')).runReaper(stateDirectory, owner),
  agent: async () => (await import('../../pkg/cluster/container-agent.ts')).runAgent(),
  'build-engine': async (options) =>
    (await import('./build-engine.ts')).serveBuildEngine(options.required('state-dir')),
  'build-relay': async (options) => (await import('./docker-processes.ts')).relayBuilds(options.required('state-dir')),
  relay: async () => (await import('./docker-processes.ts')).relay(),
  'relay-to-host': async () => (await import('./docker-processes.ts')).connectToHost(),
  'docker-forward': async (options) => (await import('./docker-processes.ts')).forward(options.required('state-dir')),
};
