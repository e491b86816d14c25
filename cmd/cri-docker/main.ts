import Docker from 'dockerode';
import { SystemClock } from '../../pkg/base/clock.ts';
import { runMain } from '../../pkg/base/main.ts';
import { runServices } from '../../pkg/base/lifecycle.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { OptionError, parseOptions, type OptionRow } from '../../pkg/base/options.ts';
import { socketPath } from '../../pkg/cri/client/cri-channel.ts';
import { CriServer } from '../../pkg/cri/docker/cri-server.ts';
import { Runtime } from '../../pkg/cri/docker/runtime.ts';
import { readHostEnvironment } from '../../pkg/cri/docker/host-environment.ts';

export const optionRows: readonly OptionRow[] = [
  {
    name: 'container-runtime-endpoint',
    type: 'string',
    default: 'unix:///run/cri-dockerd.sock',
    description: 'Socket on which CRI is served.',
  },
  {
    name: 'docker-endpoint',
    type: 'string',
    default: 'unix:///run/docker.sock',
    description: 'Socket of the Docker Engine.',
  },
  {
    name: 'pod-infra-container-image',
    type: 'string',
    default: 'registry.k8s.io/pause:3.10.1',
    description: "Image of the container that holds a pod's namespaces.",
  },
  {
    name: 'image-mirror',
    type: 'string',
    description: 'Registry (HOST:PORT) from which all images are pulled, whatever registry their names have.',
  },
  {
    name: 'image-mirror-optional',
    type: 'bool',
    description: 'Pull an image from its own registry when --image-mirror does not have it.',
  },
  { name: 'cni-conf-dir', type: 'string', default: '/etc/cni/net.d', description: 'Directory of CNI configurations.' },
  {
    name: 'cni-bin-dir',
    type: 'list',
    default: '/opt/cni/bin,/usr/lib/cni',
    description: 'Directories of CNI plugins, searched in order.',
  },
  {
    name: 'cni-cache-dir',
    type: 'string',
    default: '/var/lib/cni/results',
    description: 'Directory of CNI network configurations.',
  },
  {
    name: 'streaming-bind-addr',
    type: 'string',
    default: '127.0.0.1:0',
    description:
      'Address for exec, attach and port-forward, used only by the local kubelet. Port 0 chooses a free port.',
  },
  {
    name: 'state-dir',
    type: 'string',
    default: '/run/cri-docker',
    description: 'Directory for images that are mounted as volumes.',
  },
];

export async function main(argv: readonly string[]): Promise<void> {
  const options = parseOptions(
    {
      name: 'cri-docker',
      description: 'Serve the Container Runtime Interface (CRI) on top of Docker Engine.',
      rows: optionRows,
    },
    argv,
  );
  const [, address = '', port = ''] = /^\[?(.*?)\]?:(\d+)$/.exec(options.string('streaming-bind-addr')) ?? [];
  if (port === '') throw new OptionError('--streaming-bind-addr must be ADDRESS:PORT');
  const logger = createLogger('cri-docker');
  const clock = new SystemClock();
  await runMain(logger, async (signal) => {
    const docker = new Docker({ socketPath: socketPath(options.string('docker-endpoint')) });
    const runtime = new Runtime({
      docker,
      environment: readHostEnvironment(options.string('pod-infra-container-image')),
      imageMirror: options.optional('image-mirror'),
      isMirrorOptional: options.bool('image-mirror-optional'),
      network: {
        configDirectory: options.string('cni-conf-dir'),
        pluginDirectories: options.list('cni-bin-dir'),
        cacheDirectory: options.string('cni-cache-dir'),
      },
      stateDir: options.string('state-dir'),
      streamingAddress: address,
      streamingPort: Number(port),
      clock,
      logger,
      signal,
    });
    await runtime.network.load();
    const server = new CriServer(socketPath(options.string('container-runtime-endpoint')), runtime, { clock, logger });
    await runServices([runtime.listing, runtime.streaming, server], signal);
  });
}
